package wire

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A lease in a row shows in the times that a statement names: the deadline that it stores, and the cutoff before which
// it takes a claim for abandoned.

const (
	// maxTimedTokens bounds the tokens of a query that are searched for times, and maxMoments the times of a request.
	maxTimedTokens = 2000
	maxMoments     = 8
)

// timedText is the beginning of a query that may name a time.
type timedText struct {
	tokens []token
	// clocks has the indices of the tokens that read the database's clock.
	clocks []int
	// parameters is the number of its placeholders.
	parameters int
}

// timedText returns nil if a query can name no time.
func (d dialect) timedText(text string) *timedText {
	x := &timedText{}
	hasTime := false
	for t := range d.tokens(text) {
		if len(x.tokens) == maxTimedTokens {
			break
		}
		if t.kind == parameter {
			x.parameters++
			if t.text == "?" {
				t.text = "$" + strconv.Itoa(x.parameters)
			}
		}
		if readsClock(t, text) {
			x.clocks = append(x.clocks, len(x.tokens))
		}
		hasTime = hasTime || isTime(valueOf(t, nil))
		x.tokens = append(x.tokens, t)
	}
	if !hasTime && x.parameters == 0 && x.clocks == nil {
		return nil
	}
	return x
}

// valueOf returns the text of a literal, a number or a parameter, and "" for any other token.
func valueOf(t token, parameters []string) string {
	switch t.kind {
	case literal:
		return unquote(strings.TrimLeft(t.text, "Ee"))
	case number:
		return t.text
	case parameter:
		if n, err := strconv.Atoi(t.text[1:]); err == nil && n >= 1 && n <= len(parameters) {
			return parameters[n-1]
		}
	}
	return ""
}

// addMoments adds the times that a query names. It calls parameters only if it needs their values.
func (r *Request) addMoments(q *query, parameters func() []string) {
	if q.timed == nil || !q.recorded {
		return
	}
	x := boundText{timedText: q.timed}
	if x.parameters > 0 && parameters != nil {
		x.values = parameters()
	}
	for i, t := range x.tokens {
		unixMilli, isLocal := parseTime(valueOf(t, x.values))
		m := trace.Moment{Time: unixMilli}
		if m.Time == 0 && !slices.Contains(x.clocks, i) {
			continue
		}
		number, _ := strconv.ParseFloat(valueOf(t, x.values), 64) // any other value has no unit
		x.unit = cmp.Or(unitOfUnixTime(number), time.Second)
		m.Offset, m.IsCutoff = x.useOf(i)
		if len(r.Moments) < maxMoments && !slices.Contains(r.Moments, m) {
			r.Moments, r.IsLocal = append(r.Moments, m), append(r.IsLocal, isLocal)
		}
	}
}

// boundText is a query with the values of its parameters.
type boundText struct {
	*timedText
	values []string
	// unit is that of a plain number which is added to the time at hand: the time's own if it is a Unix time.
	unit time.Duration
}

// at returns a token, or the zero value beyond either end.
func (x boundText) at(i int) token {
	if i < 0 || i >= len(x.tokens) {
		return token{}
	}
	return x.tokens[i]
}

// useOf returns the interval that is added to the time at a token, and whether the result is a cutoff. All of these
// are cutoffs 30 seconds ago:
//
//	locked_at < now() - interval '30 seconds'       now() - interval '30 seconds' > locked_at
//	locked_at + interval '30 seconds' < now()       now() - locked_at > interval '30 seconds'
//	locked_at < DATE_SUB(NOW(), INTERVAL 30 SECOND) locked_at < TIMESTAMPADD(SECOND, -30, NOW())
func (x boundText) useOf(i int) (offset time.Duration, isCutoff bool) {
	before, next := x.startOfOperand(i)-1, x.endOfOperand(i)
	switch operator := x.at(next); {
	case x.at(before).is(",") && x.addsByFunction(before) >= 0:
		call := x.addsByFunction(before)
		offset = x.interval(call+2, before)
		before = call - 1
	case operator.is("+"), operator.is(",") && x.at(next+1).is("INTERVAL"):
		offset, next = x.intervalFrom(next + 1)
		if function := x.at(before + 1); function.is("DATE_SUB") || function.is("SUBDATE") {
			offset = -offset
		}
	case operator.is("-"):
		offset, next = x.intervalFrom(next + 1)
		offset = -offset
	}
	for x.at(next).is(")") {
		next++
	}
	if x.at(next).is(">") {
		age, _ := x.intervalFrom(x.skip(next+1, "="))
		return offset - age, true
	}
	if x.at(before).is("=") {
		before--
	}
	if !x.at(before).is("<") {
		return offset, false
	}
	return offset - x.addedBefore(before), true
}

func (x boundText) skip(i int, key string) int {
	if x.at(i).is(key) {
		return i + 1
	}
	return i
}

// wrappers are the words that may precede a time without changing it.
var wrappers = set("( CAST COALESCE EXTRACT EPOCH FROM TIMESTAMP TIMESTAMPTZ TO_TIMESTAMP FROM_UNIXTIME " +
	"DATE_ADD DATE_SUB ADDDATE SUBDATE")

// startOfOperand returns the first token of the conversions around the time at a token.
func (x boundText) startOfOperand(i int) int {
	for wrappers[x.at(i-1).key] {
		i--
	}
	return i
}

// typeWords are the words of the types to which a time or an interval is converted.
var typeWords = set("AS AT TIME ZONE WITH WITHOUT TIMESTAMP TIMESTAMPTZ DATETIME " +
	"INT INTEGER BIGINT FLOAT DOUBLE PRECISION NUMERIC TEXT VARCHAR")

// endOfOperand returns the token after the time at a token, and after its conversions.
func (x boundText) endOfOperand(i int) int {
	for i++; ; i++ {
		t, previous := x.at(i), x.at(i-1)
		isArgument := t.is("(") || (t.kind == number && previous.is("(")) || (t.kind == literal && previous.is("ZONE"))
		if !isArgument && !t.is(")") && !t.is(":") && !previous.is(":") && !typeWords[t.key] {
			return i
		}
	}
}

// addsByFunction returns the start of the call of TIMESTAMPADD whose last argument follows a comma, or -1.
func (x boundText) addsByFunction(comma int) int {
	const maxLength = 6 // TIMESTAMPADD ( SECOND , - 30
	for i := comma - 1; i >= comma-maxLength; i-- {
		if x.at(i).is("TIMESTAMPADD") {
			return i
		}
	}
	return -1
}

// addedBefore returns the interval that is added to a column on the left of a comparison, or 0.
func (x boundText) addedBefore(comparison int) time.Duration {
	const maxLength = 12
	for i := comparison - 1; i >= comparison-maxLength && !conditionStarts[x.at(i).key]; i-- {
		if x.at(i).is("+") {
			return x.interval(i+1, comparison)
		}
	}
	return 0
}

// expressionEnds are the tokens that end a product.
var expressionEnds = set(", ; ) + < > = AND OR WHERE RETURNING ORDER GROUP LIMIT FOR FROM ON THEN ELSE END")

// intervalFrom returns the interval that begins at a token, or 0 if it is not known, and the token after it.
func (x boundText) intervalFrom(first int) (_ time.Duration, end int) {
	depth := 0
	for end = first; end < len(x.tokens) && (depth > 0 || !expressionEnds[x.at(end).key]); end++ {
		switch {
		case x.at(end).is("("):
			depth++
		case x.at(end).is(")"):
			depth--
		}
	}
	return x.interval(first, end), end
}

// intervalWords may occur in an interval without changing its length.
var intervalWords = set("( ) , : * | = > INTERVAL MAKE_INTERVAL CAST")

// interval returns the product of the numbers and the unit in some tokens, or 0 if they have anything else.
func (x boundText) interval(first, end int) time.Duration {
	factor, unit, isKnown := 1.0, x.unit, false
	for i := first; i < end; i++ {
		t := x.at(i)
		value := strings.TrimSpace(valueOf(t, x.values))
		n, err := strconv.ParseFloat(value, 64)
		switch {
		case err == nil:
			factor, isKnown = factor*n, true
		case parseInterval(value) != 0:
			unit, isKnown = parseInterval(value), true
		case unitOf(value+t.key) != 0:
			unit = unitOf(value + t.key)
		case t.is("-") && x.at(i-1).is(","):
			factor = -factor
		case !intervalWords[t.key] && !typeWords[t.key] && !x.at(i-1).is(":"):
			return 0
		}
	}
	if !isKnown {
		return 0
	}
	return scale(unit, factor)
}
