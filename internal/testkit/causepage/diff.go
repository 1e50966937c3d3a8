package causepage

import (
	"slices"
	"strings"
)

// Diff returns the lines of two texts in the format of diff, without headers. It keeps that many unchanged lines
// around each change, and puts "..." for the others.
func Diff(before, after string, context int) string {
	lines := editScript(splitLines(before), splitLines(after))
	isChange := func(line string) bool { return line[0] != ' ' }
	var kept []string
	for i, line := range lines {
		if !slices.ContainsFunc(lines[max(0, i-context):min(len(lines), i+context+1)], isChange) {
			line = " ..."
		}
		if line != " ..." || len(kept) == 0 || kept[len(kept)-1] != line {
			kept = append(kept, strings.TrimRight(line, " "))
		}
	}
	return strings.Join(kept, "\n")
}

func splitLines(text string) []string { return strings.Split(strings.TrimRight(text, "\n"), "\n") }

// editScript marks each line as removed, added or common. The common lines are a longest common subsequence.
func editScript(a, b []string) (lines []string) {
	common := make([][]int, len(a)+1) // common[i][j] is the length of that subsequence for a[i:] and b[j:]
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i := range slices.Backward(a) {
		for j := range slices.Backward(b) {
			common[i][j] = max(common[i+1][j], common[i][j+1])
			if a[i] == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	for i, j := 0, 0; i < len(a) || j < len(b); {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			lines = append(lines, " "+a[i])
			i, j = i+1, j+1
		case j == len(b) || (i < len(a) && common[i+1][j] >= common[i][j+1]):
			lines = append(lines, "-"+a[i])
			i++
		default:
			lines = append(lines, "+"+b[j])
			j++
		}
	}
	return lines
}
