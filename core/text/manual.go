package text

import "net/url"

// CausePage returns the URL of the manual's section on a cause of an application's finding, or "" for no cause.
func CausePage(cause string) string {
	if cause == "" {
		return ""
	}
	return "https://github.com/holdfast-io/holdfast/blob/main/docs/causes.md#" + url.PathEscape(cause)
}
