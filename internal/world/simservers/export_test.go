//go:build integration || long

package simservers

// DropTemplates makes the next run boot its servers again.
func DropTemplates() {
	templates.Lock()
	defer templates.Unlock()
	for _, t := range templates.all {
		t.net.close()
	}
	templates.all = nil
}
