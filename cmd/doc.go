// Package cmd holds the programs: holdfast itself, the playground in WebAssembly, and the generator of its site.
//
// It may import cli, and all that cli may import.
package cmd
