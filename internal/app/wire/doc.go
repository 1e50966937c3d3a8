// Package wire has the protocols that applications speak. Each is one [Protocol] in the table of protocol.go. Its
// [Decoder] finds what a request says, whether it changes data, and what the reply was. For a real server, its
// [framing.Framer] finds where a reply ends, and its [Login] lets a copied program log in again.
//
// Every request and reply has two descriptions. Its Text has the data as it was sent, and is for
// comparisons only. Its Shown is for reports.
//
// # Adding a protocol
//
// First write its decoder and its framer in a new file. Both get bytes in arbitrary pieces. The decoder passes all data
// through a [Phrase], so that reports can hide its secrets. The framer reports in its status whether the server still
// owes a reply, because virtual time does not advance until it owes none.
//
// Then add its entry to the table in protocol.go:
//
//	{
//		Name: "line", Title: "Line", Schemes: []string{"line"}, Port: "7070",
//		newDecoder: func() Decoder { return &lineDecoder{} },
//		NewFramer:  func(framing.Server) framing.Framer { return &lineFramer{} },
//	},
//
// Last, state in traits of trace/event.go how the rules treat its requests. A call does not show which data it uses,
// whereas sql names tables. "holdfast test --real line://127.0.0.1:7070" then records the requests and injects faults
// at them. The tests of this package list what an entry lacks. The messages that list the protocols change too, so
// update the golden files of cli, tests/cli, deployment and subprocess.
//
// Some servers need more:
//
//   - One that speaks first needs a framer whose status is Expecting from the start.
//   - A login with a random challenge needs newHandshake and isSessionControl, so that copies of a program can log in.
//   - A session that may wait for another needs Locks, isCancellation, namesSession, and Session in the framer's
//     status.
//   - Replies that the rules must understand need outcome.
//   - Numbers that differ between equal runs need stableRequest or stableReply.
//   - For a feature that cannot be followed, the framer returns an Unsupported error, which makes the run unknown.
package wire
