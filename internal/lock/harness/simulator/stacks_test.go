package simulator

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"
)

func TestStacksGoToTheWritesTheyDescribe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, asked, callers := newStacks(), 0, map[int][]uintptr{}
		report := s.register("c1")(func() { asked++ })
		write := func(client string) {
			calls := []uintptr{1}
			callers[len(callers)] = calls
			s.wrote(client, calls)
		}
		write("c1") // 0 and 1: one line writes to two nodes
		write("c1")
		write("c2") // 2: another client
		report([]string{"a"})
		report([]string{"a"})
		time.Sleep(time.Second)
		report([]string{"late"})
		write("c1") // 3: never reported
		time.Sleep(time.Second)
		write("c1") // 4: two lines at one instant
		report([]string{"b"})
		report([]string{"c"})
		write("c1") // 5: reported after a pause
		time.Sleep(time.Second)
		report([]string{"d"})
		if got, want := s.of(callers), (map[int][]string{0: {"a"}, 1: {"a"}, 5: {"d"}}); !reflect.DeepEqual(got, want) || asked != 4 {
			t.Errorf("got %v after %d notifications, want %v after 4", got, asked, want)
		}
	})
}
