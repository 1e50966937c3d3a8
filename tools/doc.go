// Package tools holds the development tools, and the tests that need one, such as a browser. It is a module of its own,
// so that users do not inherit its requirements. Its directories mirror the main module.
//
// It may import tests, and all that tests may import.
package tools
