//go:build small

package catalogue

// ThirdParty returns nil: the small build omits third-party libraries.
func ThirdParty() []Entry { return nil }

// Baselines returns nil: the small build omits the clients of other stores.
func Baselines() []Entry { return nil }
