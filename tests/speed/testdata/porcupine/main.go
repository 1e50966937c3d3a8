// Command porcupine checks a file of porcupine operations against a mutex, as a user of that library would.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	"github.com/anishathalye/porcupine"
)

type call struct {
	ClientId     int
	Input        struct{ Op string }
	Call, Return int64
}

const free = -1

// mutex has the holder as its state. Every call of the history has succeeded.
var mutex = porcupine.Model{
	Init: func() any { return free },
	Step: func(holder, input, _ any) (bool, any) {
		c := input.(*call)
		if c.Input.Op == "acquire" {
			return holder == free, c.ClientId
		}
		return holder == c.ClientId, free
	},
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for decoder := json.NewDecoder(file); decoder.More(); {
		c := new(call)
		if err := decoder.Decode(c); err != nil {
			log.Fatal(err)
		}
		history = append(history, porcupine.Operation{ClientId: c.ClientId, Input: c, Call: c.Call, Return: c.Return})
	}
	fmt.Printf("linearizable: %v, calls: %d\n", porcupine.CheckOperations(mutex, history), len(history))
}
