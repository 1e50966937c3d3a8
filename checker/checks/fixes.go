package checks

// This file has the advice that depends on what a run shows, and kinds.go the advice for each kind of violation. All
// advice about a lock's code is worded in this package, so that tests/verdicts can demand a cure for each.

// The advice about owners and tokens.
const (
	FixOwnerPerThread = "Make the acquisition or the thread the owner, not the lock object. If the object " +
		"is never shared, accept this in a baseline."
	FixRemoveOwnToken = "Remove only this acquisition's own token, and compare it in the same script."
	FixTokenPerHolder = "Record each holder under a token of its own with its own expiry, and release " +
		"only that token."
	FixIfEqual     = "Use IFEQ with exactly this acquisition's token as the condition of the command."
	FixScriptWrite = "Make the script write the key only if it is absent or holds exactly this " +
		"acquisition's token."
	FixScriptExpiry = "Make the script set the expiry only if the key holds exactly this acquisition's " +
		"token."
	FixScriptDelete = "Make the script delete the key only if it holds exactly this acquisition's " +
		"token."
	FixCompareAndWrite = "Compare the token and write the key in one script."
	FixTokenPerAttempt = "A delete must match only the attempt that it belongs to: use a new token for " +
		"each attempt, retries included."
	FixRenewEveryKey = "Renew every key of a hold."
	FixHoldCount     = "Record the owner and a hold count, or do not declare the lock reentrant."
)

// The advice about an acquire.
const (
	FixAskServer = "Ask the server on every acquire. A hold count or flag in the client outlives the " +
		"lease and a failed release."
	FixRequireMajority = "Require more than half of all nodes, and count only those that granted this " +
		"token."
	FixReturnError = "Return the error of a failed request. Report success only after the server has " +
		"granted the lock."
	FixDeleteAttempt = "Delete the attempt's token from every node that may have it before reporting " +
		"failure."
	FixAcceptOwnKey = "After a lost reply the client library sends the request again, and the first " +
		"one's key refuses it. Take a key that has this acquisition's token for a grant."
	FixAskAtExpiry = "Let a waiter ask again when the key's expiry is due: a dead holder sends no " +
		"wake-up."
	FixAskAfterSubscribing = "Let a waiter ask again once it has subscribed: a release between the refusal and " +
		"the subscription wakes nobody."
	FixFasterRuns  = "That also makes these runs much faster."
	FixPassContext = "Pass the caller's context to every request and wait; go-redis honors it only " +
		"with ContextTimeoutEnabled."
)

// The advice about the end of a lease.
const (
	FixSendDuration = "Do not compare the clocks of two machines: send a duration (PX, PEXPIRE) or read " +
		"TIME in the script, and count the lease from the request."
	FixServerClock = "Let the server decide when a lease ends (a TTL, or TIME in a script), and " +
		"measure durations with a monotonic clock."
	FixRetryRenewal   = "Retry a failed renewal until the lease has ended."
	FixRenewerContext = "If it uses the context of Acquire, give it its own: that one ends when Acquire " +
		"returns."
	FixExtendKeepsKey = "Do not delete the key in extend, not even after an error: the holder relies on " +
		"it until its lease ends."
	FixRejectExtension = "Reject an extension by less than a millisecond: an expiry of zero or less " +
		"deletes the key."
)

// The advice about a release.
const (
	FixKeepToken = "Keep the token until the server has answered, so that the caller can release " +
		"again."
	FixReleaseContext = "Release with a context of its own: context.WithoutCancel, with a timeout."
	FixHashTag        = "Give all keys of the lock one hash tag, as in lock:{orders} and freed:{orders}."
	FixCorrectCommand = "Correct the command or the script. A retry gets the same error."
	FixReleaseKey     = "Check that release uses the key and the token of the acquisition."
	FixRetryRelease   = "Retry the release after an error or a timeout. Keep the token until then."
	FixEvalFallback   = "Send the script itself with EVAL when EVALSHA answers NOSCRIPT."
)

// The changes of design that lift a limit.
const (
	FixTraceKeys    = "Run it with servers whose keys holdfast traces, and keep the token in a string."
	FixLeavePrimary = "Make the client leave a replaced primary (with Sentinel, subscribe to +switch-" +
		"master)."
	FixLeavePrimaryAndMinReplicas = "Make the client leave a replaced primary (with Sentinel, subscribe to +switch-" +
		"master), and set min-replicas-to-write."
	FixWait = "WAIT after the acquire makes this rare. Only a resource that rejects stale " +
		"writes makes it harmless."
	FixConditionalUpdate = "Make the resource reject stale writes, for example with a conditional update."
	FixLongerLease       = "Choose a TTL well above the longest job, or renew the lease while the work " +
		"lasts."
	FixCheckFence = "Make the resource reject writes with an older fencing token."
	FixIssueFence = "Issue a fencing token with each grant, and make the resource reject older ones."
)
