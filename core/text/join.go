package text

import (
	"slices"
	"strings"
)

// JoinSmall sorts some values and joins them with spaces. It returns "" if that would take over a kilobyte.
func JoinSmall(values []string) string {
	const maxLength = 1024
	length := 0
	for _, value := range values {
		length += len(value) + 1
	}
	if length > maxLength {
		return ""
	}
	return strings.Join(slices.Sorted(slices.Values(values)), " ")
}
