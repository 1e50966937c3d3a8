// Package wire has the protocols that applications speak. Each is one [Protocol] in the table of protocol.go. Its
// [Decoder] finds what a request says, whether it changes data, and what the reply was. For a real server, its
// [framing.Framer] finds where a reply ends, and its [Login] lets a copied program log in again.
//
// Every request and reply has two descriptions. Its Text has the data as it was sent, and is for
// comparisons only. Its Shown is for reports.
//
// # What reports hide
//
//   - In SQL statements: comments, strings, bound parameters, and numbers of more than five digits. If it is unclear
//     where a string ends, the rest of the statement is hidden too.
//   - In SQL replies: all rows but the first, and the quoted values of an error. The first row shows only booleans,
//     NULL and numbers of up to five digits.
//   - In Redis: the values of keys and fields that are named like secrets. Binary values and values of over 2 KiB show
//     only their size.
//   - In HTTP: everything but the method, the path and the status. In a call to another service, a part of the path is
//     hidden too if it has 20 or more characters and looks generated.
//   - In mails: everything but the recipients and the subject.
//
// Next to a name such as password, token or pin, even a short number may be a secret. So a statement or a reply that
// has such a name shows no number at all, and "WHERE pin = 1234 AND id = 7" appears as "WHERE pin = ? AND id = ?".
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
