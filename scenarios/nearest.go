package scenarios

import (
	"fmt"
	"strconv"
	"strings"
)

// Nearest returns the candidate closest to word, or "" if none is close. It allows an edit
// distance of a third of the word's length, but at least two, and ignores case. Ties go to the
// first candidate.
func Nearest(word string, among []string) string {
	best, least := "", max(2, len([]rune(word))/3)+1
	for _, candidate := range among {
		d := distance(strings.ToLower(word), strings.ToLower(candidate))
		// A word that shares no letter with a short one is not near it, even
		// when two edits lead there.
		if d < least && d < len([]rune(candidate)) {
			best, least = candidate, d
		}
	}
	return best
}

// distance returns the restricted Damerau-Levenshtein distance: the number of insertions, deletions,
// replacements and swaps of adjacent letters. Swaps are the most common typo.
func distance(a, b string) int {
	x, y := []rune(a), []rune(b)
	rows := make([][]int, len(x)+1)
	for i := range rows {
		rows[i] = make([]int, len(y)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(x); i++ {
		for j := 1; j <= len(y); j++ {
			replace := rows[i-1][j-1]
			if x[i-1] != y[j-1] {
				replace++
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, replace)
			if i > 1 && j > 1 && x[i-1] == y[j-2] && x[i-2] == y[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(x)][len(y)]
}

// didYouMean returns the end of a message about an invalid word: a suggestion, or all valid words if
// none is close.
func didYouMean(word string, among []string) string {
	if len([]rune(word)) <= 64 { // the search is quadratic, and no word is that long
		if n := Nearest(word, among); n != "" {
			return fmt.Sprintf("; did you mean %q?", n)
		}
		if with := Containing(word, among); with != "" {
			return "; did you mean " + with + "?"
		}
	}
	return ": use " + list(among)
}

// Containing lists the names that contain word, which must have at least three letters.
func Containing(word string, among []string) string {
	var with []string
	for _, name := range among {
		if len(word) > 2 && strings.Contains(name, strings.ToLower(word)) {
			with = append(with, strconv.Quote(name))
		}
	}
	return list(with)
}

// list joins words as a sentence does: a, b or c.
func list(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}
