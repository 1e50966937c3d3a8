package draw

import (
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

// This file has the shapes that strike one call. Only short runs have them.

// strikeShape loses or delays one of a client's next few messages. [generator.incident] chooses the nodes.
func strikeShape(weight int, deed cluster.Deed) shape {
	draw := func(g *generator) (nemesis.Fault, nemesis.Trigger) {
		f := nemesis.Strike{Client: g.target, Deed: deed, Nth: pick(g, 1, 1, 1, 2, 3)}
		if deed == cluster.DelayRequest || deed == cluster.DelayReply {
			f.By = g.duration().span()
		}
		return f, nemesis.Trigger{}
	}
	return shape{weight: weight, needs: needs(nemesis.Strike{Deed: deed}), draw: draw}
}

// errorShapes let nodes answer with an error, or lose their keys or their scripts.
func errorShapes() []shape {
	reply := func(weight int, text string) shape {
		draw := func(g *generator) (nemesis.Fault, nemesis.Trigger) {
			return nemesis.ErrorReply{Node: g.someNodes(), Reply: text}, nemesis.Trigger{}
		}
		return shape{weight: weight, needs: needs(nemesis.ErrorReply{Reply: text}), draw: draw}
	}
	flush := func(g *generator) (nemesis.Fault, nemesis.Trigger) {
		return nemesis.Flush{Node: g.someNodes(), Scripts: g.oneIn(4)}, nemesis.Trigger{}
	}
	return []shape{
		reply(2, "ERR something is wrong"),
		reply(1, "OOM command not allowed when used memory > 'maxmemory'."),
		reply(1, "LOADING Redis is loading the dataset in memory"),
		reply(1, "READONLY You can't write against a read only replica."),
		{weight: 5, needs: needs(nemesis.Flush{}), draw: flush},
	}
}

// cancelShapes end the context of a call or of a client. An adapter has no contexts.
func (g *generator) cancelShapes() []shape {
	of := func(weight int, fault func(client string) nemesis.Fault) shape {
		draw := func(g *generator) (nemesis.Fault, nemesis.Trigger) {
			f := fault(g.target)
			if _, terminates := f.(nemesis.Shutdown); terminates && !g.mayTerminate() {
				return nil, nemesis.Trigger{}
			}
			return f, nemesis.Trigger{}
		}
		return shape{weight: weightIf(g.Lock.File == "", weight), needs: needs(fault(caller)), draw: draw}
	}
	return []shape{
		of(2, func(client string) nemesis.Fault { return nemesis.Cancel{Client: client} }),
		of(1, func(client string) nemesis.Fault { return nemesis.CancelRelease{Client: client} }),
		of(1, func(client string) nemesis.Fault { return nemesis.Shutdown{Client: client} }),
	}
}
