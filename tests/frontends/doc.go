// Package frontends sends the same locks through go test and the commands, and compares the answers.
// Its tests have the build tag integration or long.
package frontends
