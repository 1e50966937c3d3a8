// Package stores tests the fault search, the search within bounds, random faults and the estimate of risk on etcd and
// PostgreSQL, whose requests no trace shows.
package stores
