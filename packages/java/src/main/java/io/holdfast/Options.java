package io.holdfast;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The options that tests of locks and of applications share.
 *
 * @param <T> the subclass, for chaining
 */
public abstract sealed class Options<T extends Options<T>> permits App, LockOptions {
    final Map<String, Object> flags = new HashMap<>();
    final Map<String, String> env = new HashMap<>();
    final List<String> jvmArgs = new ArrayList<>();
    String baseline;

    Options() {}

    abstract T self();

    /** Sets the least severity that fails the test. */
    public T failOn(LockOptions.Severity severity) {
        return flag("fail-on", severity.name().toLowerCase(Locale.ROOT));
    }

    /** Stops at the first finding that fails the test. */
    public T first() {
        return flag("first", true);
    }

    /** Limits the real time of the test. If that cuts it short, it fails as unknown. */
    public T budget(Duration budget) {
        return flag("budget", budget.toMillis() + "ms");
    }

    /** Names a file of accepted findings. Run the test with HOLDFAST_ACCEPT=1 to write it. */
    public T baseline(String file) {
        baseline = file;
        return self();
    }

    /** Sets an environment variable. */
    public T env(String name, String value) {
        env.put(name, value);
        return self();
    }

    /** Adds flags for the JVMs that run the test's classes and methods. */
    public T jvmArgs(String... args) {
        jvmArgs.addAll(List.of(args));
        return self();
    }

    T flag(String name, Object value) {
        flags.put(name, value);
        return self();
    }
}
