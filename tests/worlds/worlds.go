// Package worlds has only tests. They check that the scenarios have the same outcome in the
// simulator, on real servers and in containers. They are a separate package so that
// "make integration" runs no other real servers at the same time.
package worlds
