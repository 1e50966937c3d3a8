// Package tests holds the tests that span several packages, and their corpus of locks and programs with known answers.
//
// It may import internal/testkit, and all that internal/testkit may import.
package tests
