package schedule

import (
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// weight is how much a step matters. A schedule that is too long drops the lightest steps first.
type weight int

const (
	incidental weight = iota
	background
	relevant
	essential
	// named steps are part of the explanation or of the damage, and are never dropped.
	named
)

func (r Run) weigh(event int) weight {
	e := &r.Events[event]
	switch {
	case event == r.LastFault().Event, e.Does(trace.Inject | trace.Elect | trace.Intervene | trace.Connect):
		return essential
	case e.Does(trace.Start) && r.IsRestart(e.Worker):
		return essential
	case e.Does(trace.Wait):
		return r.weighWait(event)
	case e.IsStartup() && !r.ChangesHold(event), e.Does(trace.Start):
		return incidental
	case e.Kind == trace.Output:
		return r.weighOutput(event)
	case e.Kind == trace.Note:
		return background
	case e.IsRequest():
		return r.weighRequest(event)
	}
	return relevant
}

// weighWait weighs the note that a request was held back to enforce an order. The wait is incidental before
// a worker's first request, and before a mere poll for a lock.
func (r Run) weighWait(note int) weight {
	request := note + 1
	onlyPolls := r.IsRefused(request) && !r.IsLocked(request)
	if r.Events[request].Request == 1 || onlyPolls {
		return incidental
	}
	return relevant
}

func (r Run) weighOutput(event int) weight {
	e := &r.Events[event]
	isBanner := !r.HasAcquired(e.Worker, event)
	switch {
	case e.Got(trace.Duplicate):
		return essential
	case r.isClutter(e), isBanner:
		return incidental
	}
	return background
}

// isClutter reports whether a line is a part of a stack trace, an access log, a crash dump or an error page.
func (r Run) isClutter(line *trace.Event) bool {
	isCrashDump := r.Exit(line.Worker).Status != 0 && !line.Got(trace.ErrorMessage)
	isErrorPage := r.RoleOf(line.Worker) == trace.Service && line.Got(trace.Markup)
	return line.Got(trace.Detail|trace.AccessLog) || isCrashDump || isErrorPage
}

func (r Run) weighRequest(event int) weight {
	switch {
	case r.Events[event].Got(trace.Retried):
		return incidental
	case r.ChangesHold(event):
		return relevant
	case r.IsFromFramework(event) && !r.IsLocked(event):
		return incidental
	case r.IsFromFramework(event), r.IsVote(event):
		return background
	case isBookkeeping(&r.Events[event]), isAboutSchema(&r.Events[event]):
		return background // an ORM sends so many of these that they would displace an acquire or a release
	case r.findsQueueEmpty(event):
		return background // such polls must not displace the request that fills the queue
	}
	return relevant
}

// isBookkeeping reports whether a request is an SQL statement that concerns neither data nor a lock, such as BEGIN.
func isBookkeeping(e *trace.Event) bool {
	mayHaveEffect := e.Write || e.MayWrite || e.Does(trace.Commit|trace.Rollback|trace.Lock|trace.Unlock|trace.Snapshot)
	return e.Kind.IsSQL() && len(e.Tables()) == 0 && !mayHaveEffect
}

// isAboutSchema reports whether a request has changed or inspected a schema without an error.
func isAboutSchema(e *trace.Event) bool {
	return e.Kind.IsSQL() && !e.Got(trace.Failed) && format.HasSchemaStatement(e.Shown)
}

// findsQueueEmpty reports whether a request asks in vain for work from another program.
func (r Run) findsQueueEmpty(event int) bool {
	concernsInvariant := r.TouchesLock(event) || r.IsChecked(event)
	return r.mayReachProgram(event) && r.Events[event].Got(trace.False) && !concernsInvariant
}
