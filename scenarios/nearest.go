package scenarios

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hbollon/go-edlib"
)

// Nearest returns the candidate closest to word, or "" if none is close. It allows an edit
// distance of a third of the word's length, but at least two, and ignores case. Ties go to the
// first candidate.
func Nearest(word string, among []string) string {
	best, least := "", max(2, len([]rune(word))/3)+1
	for _, candidate := range among {
		// This distance counts a swap of adjacent letters, the most common typo, as one edit.
		d := edlib.OSADamerauLevenshteinDistance(strings.ToLower(word), strings.ToLower(candidate))
		// A word that shares no letter with a short one is not near it, even
		// when two edits lead there.
		if d < least && d < len([]rune(candidate)) {
			best, least = candidate, d
		}
	}
	return best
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
