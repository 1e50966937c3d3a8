// Sources is sources.py in Go.
package main

import (
	"bufio"
	"cmp"
	secure "crypto/rand"
	"fmt"
	"hash/maphash"
	"log"
	old "math/rand"
	"math/rand/v2"
	"os"
	"strings"
	"time"
)

func draw(moment string) {
	drawn, err := os.OpenFile("drawn", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	defer drawn.Close()
	for name, value := range map[string]any{
		"crypto": secure.Text(), "rand": old.Int63(), "v2": rand.Int64(), "maphash": new(maphash.Hash).Sum64(),
		"time": time.Now().UnixNano(), "pid": os.Getpid(),
	} {
		fmt.Fprintf(drawn, "%s/%s %v\n", moment, name, value)
	}
}

func main() {
	draw("start")
	for calls := bufio.NewScanner(os.Stdin); calls.Scan(); {
		words := strings.Fields(calls.Text())
		if words[1] == "open" {
			draw("open")
		}
		fmt.Println(words[0], cmp.Or(map[string]string{"hello": "ok protocol=1", "acquire": "no"}[words[1]], "ok"))
	}
}
