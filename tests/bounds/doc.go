// Package bounds tests the answers of holdfast explore --within. It compares them with the exhaustive model
// of package saferegion on random bounds, and replays the findings about Redlock on real servers.
package bounds
