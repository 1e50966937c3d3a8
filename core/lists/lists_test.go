package lists

import (
	"reflect"
	"testing"
)

func TestOperationsKeepTheOrder(t *testing.T) {
	numbers := []int{3, 2, 5, 4, 3}
	isOdd := func(n int) bool { return n%2 == 1 }
	for name, c := range map[string]struct{ got, want any }{
		"Filter":            {Filter(numbers, isOdd), []int{3, 5, 3}},
		"Filter of nothing": {Filter([]int{2}, isOdd), []int(nil)},
		"AppendNew":         {AppendNew([]int{5}, numbers...), []int{5, 3, 2, 4}},
		"GroupBy":           {GroupBy(numbers, isOdd), map[bool][]int{true: {3, 5, 3}, false: {2, 4}}},
		"Groups":            {Groups(numbers[1:], isOdd), [][]int{{2, 4}, {5, 3}}},
		"AnyValue":          {AnyValue(map[int]int{2: 2, 4: 3}, isOdd), true},
		"AnyValue of none":  {AnyValue(map[int]int{1: 2}, isOdd), false},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s returns %#v, want %#v", name, c.got, c.want)
		}
	}
}
