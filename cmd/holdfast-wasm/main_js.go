package main

import (
	"context"
	"runtime/debug"
	"syscall/js"

	"github.com/holdfast-io/holdfast/playground"
)

// main gives JavaScript holdfastPlay(request), which returns a promise of the answer, and
// holdfastAnswer for the playground's. Both are texts of JSON. Runs go one after the other.
func main() {
	debug.SetGCPercent(400) // a run leaves nothing, and there is one thread to collect on
	offer("holdfastPlay", answer)
	offer("holdfastAnswer", playground.Play)
	js.Global().Set("holdfastRisk", js.FuncOf(func(_ js.Value, args []js.Value) any {
		go risk(args[0].String(), args[1], args[2])
		return nil
	}))
	select {} // as long as the page
}

// risk is holdfastRisk(request, tell, between). It calls tell with each estimate. After each
// run it calls between with a function, and waits until that is called with whether to go on.
func risk(request string, tell, between js.Value) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	wanted := make(chan bool, 1)
	goOn := js.FuncOf(func(_ js.Value, args []js.Value) any {
		wanted <- args[0].Truthy()
		return nil
	})
	defer goOn.Release()
	playground.Risk(ctx, []byte(request), func(e []byte) { tell.Invoke(string(e)) }, func() {
		if between.Invoke(goOn); !<-wanted {
			stop()
		}
	})
}

func offer(name string, answer func(context.Context, []byte) []byte) {
	js.Global().Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any {
		request := []byte(args[0].String())
		var start js.Func
		start = js.FuncOf(func(_ js.Value, settle []js.Value) any {
			go func() { // a callback must not wait, and a run does
				defer start.Release()
				settle[0].Invoke(string(answer(context.Background(), request)))
			}()
			return nil
		})
		return js.Global().Get("Promise").New(start)
	}))
}
