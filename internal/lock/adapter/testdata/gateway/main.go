// Command gateway is an adapter for the lock service of etcd's JSON gateway. It renews no lease.
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

type reply struct{ ID, Key string }

func post(ctx context.Context, url string, request map[string]any) (r reply, err error) {
	body, _ := json.Marshal(request)
	req, _ := http.NewRequestWithContext(ctx, "POST", url, bytes.NewReader(body))
	response, err := http.DefaultClient.Do(req)
	if err != nil {
		return r, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return r, fmt.Errorf("etcd returned %s", response.Status)
	}
	return r, json.NewDecoder(response.Body).Decode(&r)
}

func main() {
	var name, api string
	var ttl int
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		answer, err := "ok", error(nil)
		switch words[1] {
		case "hello":
			answer = "ok protocol=1"
		case "open":
			name, api = words[2], "http://"+words[4]+"/v3/"
			ttl, _ = strconv.Atoi(words[3])
		case "acquire":
			timeout, _ := strconv.Atoi(words[2])
			ctx, cancel := context.WithTimeout(context.Background(), time.Duration(timeout)*time.Millisecond)
			var lease reply
			if lease, err = post(ctx, api+"lease/grant", map[string]any{"TTL": ttl / 1000}); err == nil {
				_, err = post(ctx, api+"lock/lock", map[string]any{"name": []byte(name), "lease": lease.ID})
			}
			cancel()
			answer = "ok lease=" + lease.ID
		case "release":
			_, err = post(context.Background(), api+"lease/revoke", map[string]any{"ID": words[2]})
		}
		if err != nil {
			answer = "unknown " + err.Error()
		}
		fmt.Println(words[0], answer)
	}
}
