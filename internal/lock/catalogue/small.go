//go:build small

package catalogue

import "github.com/holdfast-io/holdfast/impl"

// ThirdParty returns nil: the small build omits third-party libraries.
func ThirdParty() []impl.Spec { return nil }

// Baselines returns nil: the small build omits the clients of other stores.
func Baselines() []impl.Spec { return nil }

func baselineVariants() []impl.Spec { return nil }
