// Command locks is holdfast's command line for the orders lock:
//
//	go run ./cmd/locks gate
package main

import (
	"github.com/holdfast-io/holdfast/cli"

	"example.com/orders/locktest"
)

func main() { cli.Main(locktest.Orders) }
