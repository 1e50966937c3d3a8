//go:build !linux

package runs

// onOneCore only starts: no adapter lives in virtual time here.
func onOneCore(start func()) (leave func()) {
	start()
	return func() {}
}
