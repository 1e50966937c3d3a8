// Package serial uses a program as its own specification. A [Model] has the results of serial runs, in which the
// workers come strictly one after the other. No other run may have an effect more often than those, or lose an update:
//
//	serial           w1  reads 0, writes 10, mails    w2  reads 10, writes 20
//	a surplus        w1  reads 0, writes 10, mails    w2  reads 10, writes 20, mails
//	a lost update    w1  reads 0, writes 10, mails    w2  reads 0, writes 10
//
// A run's result is a list of items: calls, rows, keys, files, statuses and lines. Each has a subject, such as a key or
// the method and the URL of a call, and fields. The shape of an item leaves out its values, which may differ between
// two pieces of the same kind of work. A run with another date and other random numbers shows which values are
// accidents. Statistics and logs rightly differ, so work.go selects what is compared.
//
// Among several programs, the requests and jobs of a serial run come one after the other, and each loop has one
// replica.
//
// # What counts as the same work
//
// Calls are counted by their method and URL, because random values and times do not identify the work. A PUT or a
// DELETE is safe to repeat, so it usually does not count. If its path has a random value or a time, each worker
// addresses another resource, and the call counts once for each such path.
//
// In work that recurs, a time in whole seconds may name the period for which the work is done. So it does identify the
// work if nothing else distinguishes the rounds of a serial run. If it turns out to be only a timestamp, a duplicate
// cannot be distinguished from the next round, and the comparison has no verdict.
//
// A JSON document is compared field by field, whether it is in a key, a column or a file. So a timestamp in a document
// does not hide a lost update of the balance beside it. One write that leaves the result of several is no failure.
//
// # Lines and logs
//
// A printed line may be the work, or only a log. Here the loser of a race logs the same line as the winner:
//
//	w1   prints "look at seat 7"   SET seat:7 sold   responds 201
//	w2   prints "look at seat 7"                     responds 409
//
// That is no failure. A line counts only if its worker has the same response as a worker that has done the work in a
// serial run, and the same writes and calls around that line. A server error after those writes makes no difference.
//
// If the only difference is that a conditional write has changed nothing, either the write or the line may be the work,
// and the run is undecided. But the line counts if the write only adds a mark, as SADD does, or if the line follows the
// response.
//
// Durations in a line are ignored. A query log is never compared, and neither is what a program prints while it starts.
// The only line of a scheduled job looks like a heartbeat, so such a job needs --once.
//
// # Half an update
//
// A fault may come between two writes. That is often harmless, as when a statistic is missing, so it fails only if the
// writes move an amount:
//
//	w1   DECRBY a 10   crashes
//	w2   DECRBY a 10   INCRBY b 10
//
// The sum of a and b is the same in all serial runs, and is now 10 less. The amounts may be in keys, documents, files,
// or the rows of holdfast's own database. The run does not fail if the step is 1, because one of the two writes may
// only count the work. Nor does it fail if something may still complete the update: the worker has written another
// record, no later worker has had the lock, or the program never ends.
//
// # What may differ
//
// A correct program does not behave exactly as in a serial run when it meets a rival or a fault. These differences
// fail nothing:
//
//   - Less work is done.
//   - Something happens without a request or a job, such as a heartbeat or a line about reconnecting.
//   - Every worker stores something before it asks for its lock, such as a count of requests. A lost update of that
//     count still fails, unless its key has a TTL.
//   - A worker that has met a fault or a refusal makes a call with words that no serial run has sent, such as an alert.
//   - A worker stores that it was refused the lock.
//   - Running totals differ, because the workers did their jobs in another order than they took them.
//   - Work is repeated after a marker has expired, as it is in a serial run with a day between its workers. A key that
//     expires between any two workers, such as a brief cache, is no such marker. A program that never ends gets no
//     such serial run.
//   - A request that has taken no lock gets the response 202, as when its job is queued and later declined.
//   - A sequence has gaps, in the key of a new row and in its columns with names such as order_id.
//   - A worker asks for an OAuth token with client_credentials, outside any lock.
//
// Some differences may be right or wrong, and leave the run undecided. Two workers may overwrite a random value, or an
// older job may replace the value of a newer one. A fault or a requeued job may leave a counter one higher than in any
// serial run, and that counter may count attempts.
//
// # Sizes
//
// Data is not compared beyond 50 rows in one request, 200 rows of one table in a transaction, or 10,000 keys, elements
// and lines in a run. A value of over 2 KiB, or 1 KiB in a column, is compared only as a whole, unless it is JSON. A
// run keeps 1 MiB of such JSON documents, and a column keeps 64 KiB. In a program that never ends, a run is not
// compared if a marker expires in it but in no serial run.
package serial
