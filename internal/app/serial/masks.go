package serial

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A random reference may look like any word. It shows when a run is repeated with other random numbers:
//
//	first run    receipt:7:kX-vb_Qw
//	second run   receipt:7:Lmno-Pqr
//	mask         receipt:#:(...)

// masks has, for each scope of texts, the expressions whose groups match the words that differ between equal runs.
type masks map[string][]*regexp.Regexp

const (
	delimiters = `\s"',:;&?@|(){}<>\[\]`
	// separators join the parts of a word, and may also occur in a random token.
	separators = "/=._-+#"
	// maxSamples bounds the texts of one scope that are compared with each other.
	maxSamples = 200
)

var (
	wordOrDelimiters = regexp.MustCompile(`[^` + delimiters + `]+|[` + delimiters + `]+`)
	delimiter        = regexp.MustCompile(`[` + delimiters + `]`)
	// numeral matches a number, or a part of a time, which is a value without any mask.
	numeral = regexp.MustCompile(`^[-+]?\d[\d./TZ+-]*$`)
)

// apply replaces each masked word with a value that is equal for equal words.
func (m masks) apply(scope, text string) string {
	for _, mask := range m[scope] {
		spans := mask.FindStringSubmatchIndex(text)
		for i := len(spans) - 2; i >= 2; i -= 2 {
			if word := text[spans[i]:spans[i+1]]; !numeral.MatchString(word) {
				text = fmt.Sprintf("%s0%016x%s", text[:spans[i]], trace.HashOf(word), text[spans[i+1]:])
			}
		}
		if spans != nil {
			break
		}
	}
	return text
}

// samples has the texts of a run by their scope.
type samples map[string][]string

// learn adds a mask for each text that only the first of two equal runs has.
func (m masks) learn(first, second samples) {
	for _, scope := range slices.Sorted(maps.Keys(first)) {
		candidates := without(second[scope], first[scope])
		for _, text := range without(first[scope], second[scope]) {
			if m.apply(scope, text) != text {
				continue
			}
			// A text that is not UTF-8 gives no valid expression, and stays as it is.
			if mask, err := regexp.Compile(`(?s)^` + maskFor(text, candidates) + `$`); err == nil {
				m.add(scope, mask)
			}
		}
	}
}

func (m masks) add(scope string, mask *regexp.Regexp) {
	isSame := func(known *regexp.Regexp) bool { return known.String() == mask.String() }
	if mask.NumSubexp() > 0 && !slices.ContainsFunc(m[scope], isSame) {
		m[scope] = append(m[scope], mask)
	}
}

// without returns the first texts that are not among some others.
func without(texts, others []string) (rest []string) {
	isSeen := map[string]bool{}
	for _, text := range others {
		isSeen[text] = true
	}
	for _, text := range texts {
		if !isSeen[text] && len(rest) < maxSamples {
			rest = append(rest, text)
		}
		isSeen[text] = true
	}
	return rest
}

// maskFor returns the expression for a text and the most similar candidate. A field whose text has changed beyond
// single words is masked as a whole.
func maskFor(text string, candidates []string) string {
	name, _, isField := strings.Cut(text, fieldSeparator)
	namesakes := slices.DeleteFunc(slices.Clone(candidates), func(other string) bool {
		return !isField || !strings.HasPrefix(other, name+fieldSeparator)
	})
	if len(namesakes) > 0 {
		candidates = namesakes
	}
	words := wordOrDelimiters.FindAllString(text, -1)
	var closest []string
	best := -1
	for _, candidate := range candidates {
		others := wordOrDelimiters.FindAllString(candidate, -1)
		if score := similarity(words, others); score > best {
			closest, best = others, score
		}
	}
	switch {
	case closest != nil:
		return maskOfWords(words, closest)
	case len(namesakes) > 0:
		return literal(name+fieldSeparator) + `(.*)`
	}
	return ""
}

// similarity returns the number of bytes that two lists of words share, or -1 if their delimiters differ.
func similarity(words, others []string) (shared int) {
	if len(words) != len(others) {
		return -1
	}
	for i, word := range words {
		switch {
		case word == others[i]:
			shared += len(word)
		case delimiter.MatchString(word + others[i]):
			return -1
		default:
			prefix, suffix := affixes(word, others[i])
			shared += prefix + suffix
		}
	}
	return shared
}

// affixes returns the lengths of the parts with which two different words both begin and end.
func affixes(a, b string) (prefix, suffix int) {
	shortest := min(len(a), len(b))
	for i := 0; i < shortest && a[i] == b[i]; i++ {
		if strings.IndexByte(separators, a[i]) >= 0 {
			prefix = i + 1
		}
	}
	for n := 1; prefix+n <= shortest && a[len(a)-n] == b[len(b)-n]; n++ {
		if strings.IndexByte(separators, a[len(a)-n]) >= 0 {
			suffix = n
		}
	}
	return prefix, suffix
}

func maskOfWords(words, others []string) string {
	var mask, stretch strings.Builder
	for i, word := range words {
		prefix, suffix := affixes(word, others[i])
		part, other := word[prefix:len(word)-suffix], others[i][prefix:len(others[i])-suffix]
		if part == other || (numeral.MatchString(part) && numeral.MatchString(other)) {
			stretch.WriteString(word)
			continue
		}
		excluded := delimiters
		if isSegment := strings.Contains(word, "/") && !strings.Contains(part+other, "/"); isSegment {
			excluded += "/"
		}
		// The least length keeps the mask of a long token from matching ordinary words.
		const tolerance, longEnough = 6, 20
		least := min(max(min(len(part), len(other))-tolerance, 1), longEnough)
		fmt.Fprintf(&mask, `%s([^%s]{%d,})`, literal(stretch.String()+word[:prefix]), excluded, least)
		stretch.Reset()
		stretch.WriteString(word[len(word)-suffix:])
	}
	return mask.String() + literal(stretch.String())
}

// literal returns an expression for a text with any values.
func literal(text string) string {
	parts := anyValue.Split(text, -1)
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return strings.Join(parts, `(?:`+anyValue.String()+`)`)
}
