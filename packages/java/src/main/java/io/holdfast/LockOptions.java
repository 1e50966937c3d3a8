package io.holdfast;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Declares what a lock guarantees beyond what its methods show, and how to test it. */
public final class LockOptions extends Options<LockOptions> {
    /** The severity of a finding. */
    public enum Severity { BUG, AVAILABILITY, LIMIT }

    final Map<String, Object> declared = new HashMap<>();
    final List<String> abilities = new ArrayList<>();
    List<String> scenarios = List.of();

    /** Declares nothing, and fails on bugs. */
    public LockOptions() {
        failOn(Severity.BUG);
    }

    /** The lock uses several independent nodes. */
    public LockOptions quorum() {
        return declare("quorum", true);
    }

    /** The holder can acquire the lock again. */
    public LockOptions reentrant() {
        return declare("reentrant", true);
    }

    /** Waiters get the lock in their order. */
    public LockOptions fair() {
        return declare("fair", true);
    }

    /** Several threads may share one lock object. */
    public LockOptions threads() {
        return declare("threads", true);
    }

    /** A thread may be interrupted during a call. */
    public LockOptions cancel() {
        return declare("cancel", true);
    }

    /** The lock is a semaphore. */
    public LockOptions permits(int permits) {
        return declare("permits", permits);
    }

    /** Its release does not report whether it succeeded. */
    public LockOptions silentRelease() {
        return declare("silent_release", true);
    }

    /** It subtracts this fraction of the TTL for clock drift. */
    public LockOptions drift(double fraction) {
        return declare("drift", fraction);
    }

    /** It stays taken for this long after it is acquired, even if it is released sooner. */
    public LockOptions minHold(Duration time) {
        return declare("min_hold", time.toMillis() + "ms");
    }

    /** It cannot be given a TTL, and always uses this one. */
    public LockOptions fixedTtl(Duration ttl) {
        return declare("fixed_ttl", ttl.toMillis() + "ms");
    }

    /** These keys decide who holds it. {@code $NAME} stands for its name. */
    public LockOptions keys(String... keys) {
        return declare("keys", List.of(keys));
    }

    /** Its client is in the mode "sentinel" or "cluster". The nodes are then the sentinels or the seed nodes. */
    public LockOptions topology(String topology) {
        return declare("topology", topology);
    }

    /** It renews its leases automatically. */
    public LockOptions renews() {
        abilities.add("renews");
        return this;
    }

    /** It calls {@link LockAdapter#lost} when it loses a lease. */
    public LockOptions reportsLoss() {
        abilities.add("lost");
        return this;
    }

    @Override // compiled tests link to this return type
    public LockOptions failOn(Severity severity) {
        return super.failOn(severity);
    }

    /** Runs only these scenarios, and no fault search. */
    public LockOptions scenarios(String... names) {
        scenarios = List.of(names);
        return this;
    }

    private LockOptions declare(String key, Object value) {
        declared.put(key, value);
        return this;
    }

    @Override
    LockOptions self() {
        return this;
    }
}
