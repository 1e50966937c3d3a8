// Package frontend holds what joins the two testers to their users: go test, the packages of other languages, the parts
// of the command line, serve, inspect and the playground.
//
// It may import internal/lock, and all that internal/lock may import. It may also import internal/app.
package frontend
