package io.holdfast;

import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An application: several copies of a worker, and an invariant. The options are the flags of holdfast test. */
public final class App extends Options<App> {
    /** A reference to a static method, or a lambda that captures nothing. It runs in a JVM of its own. */
    @FunctionalInterface
    public interface Step extends Serializable {
        /** Fails by throwing. */
        void run() throws Throwable;
    }

    /** The steps and shell commands, by their role. */
    final Map<String, Object> steps = new HashMap<>();

    /** The steps and shell commands that call a server. */
    final List<Object> requests = new ArrayList<>();

    /** The shell commands of several programs, by their names. */
    final Map<String, String> programs = new HashMap<>();

    private final List<String> replicas = new ArrayList<>();

    private App() {}

    /** Starts with the programs of a Procfile, which run together. */
    public static App procfile(String path) {
        return new App().flag("procfile", path);
    }

    /** Starts with several programs that run together: shell commands by their names. */
    public static App programs(Map<String, String> commands) {
        App app = new App();
        app.programs.putAll(commands);
        return app;
    }

    /** Sets the number of a program's replicas. The default is 2, and 1 for a scheduler. */
    public App scale(String program, int count) {
        replicas.add(program + "=" + count);
        return flag("scale", List.copyOf(replicas));
    }

    /** Starts with the worker. Its copies find Redis in the environment variable REDIS_URL. */
    public static App worker(Step worker) {
        return new App().step("worker", worker);
    }

    /** Starts with a worker that is a shell command, such as the start command of a server. */
    public static App worker(String command) {
        return new App().step("worker", command);
    }

    /** Adds a request. It calls the worker, a server, at the port in the environment variable PORT. */
    public App request(Step request) {
        requests.add(request);
        return this;
    }

    /** Adds a request that is a shell command. */
    public App request(String command) {
        requests.add(command);
        return this;
    }

    /** Starts PostgreSQL with a virtual clock. Programs find it in JDBC_DATABASE_URL, and at port 5432 of any host. */
    public App postgres() {
        return flag("postgres", true);
    }

    /** Starts MySQL or MariaDB with a virtual clock. Programs find it at port 3306 of any host. */
    public App mysql() {
        return flag("mysql", true);
    }

    /** Gives that server settings, each as NAME=VALUE. */
    public App mysqlSetting(String... settings) {
        return flag("mysql-setting", List.of(settings));
    }

    /** Runs a step once, on MySQL or else on PostgreSQL. Each run starts from what it leaves. */
    public App migrate(Step migration) {
        return step("migrate", migration);
    }

    /** Runs a shell command once, on MySQL or else on PostgreSQL. Each run starts from what it leaves. */
    public App migrate(String command) {
        return step("migrate", command);
    }

    /** Names the files whose change makes the migration run again. The default is all that it reads. */
    public App migrateInput(String... patterns) {
        return flag("migrate-input", List.of(patterns));
    }

    /** Runs before each run. */
    public App setup(Step setup) {
        return step("setup", setup);
    }

    /** Runs a shell command before each run. */
    public App setup(String command) {
        return step("setup", command);
    }

    /** Calls the server in each run, before the requests and without faults: to log in, or to load data. */
    public App prepare(Step preparation) {
        return step("prepare", preparation);
    }

    /** Runs a shell command that calls the server in each run, before the requests and without faults. */
    public App prepare(String command) {
        return step("prepare", command);
    }

    /** Runs after each run. The test fails if it throws. */
    public App check(Step check) {
        return step("check", check);
    }

    /** Runs a shell command after each run. The test fails if it does. */
    public App check(String command) {
        return step("check", command);
    }

    /** Fails the test if a line of output that matches appears twice. */
    public App once(String regex) {
        return flag("once", regex);
    }

    /** Fails the test if an effect happens more often, or an update is lost, than with one worker at a time. */
    public App serial() {
        return flag("serial", true);
    }

    /** Lets the keys, tables, files, lines and calls that match a regular expression differ from such runs. */
    public App serialIgnore(String... regexes) {
        return flag("serial-ignore", List.of(regexes));
    }

    /** Answers HTTP, HTTPS and SMTP to any host inside the simulation. */
    public App outbound() {
        return flag("outbound", true);
    }

    /** Is like {@link #outbound}, with the answers from a file or directory of WireMock mappings. */
    public App stubs(String path) {
        return flag("stubs", path);
    }

    /** Sets the number of copies of the worker. */
    public App workers(int workers) {
        return flag("workers", workers);
    }

    /** Sets how long workers that never end run, in virtual time (--for). */
    public App duration(Duration duration) {
        return flag("for", duration.toMillis() + "ms");
    }

    /** Names the real servers that workers may reach. They are written to many times. */
    public App real(String... urls) {
        return flag("real", List.of(urls));
    }

    /** Simulates further Redis servers at these addresses: host:port or redis:// URLs. */
    public App redis(String... addresses) {
        return flag("redis", List.of(addresses));
    }

    /** Runs the workers against "replicated", "sentinel" or "cluster" instead of one node. */
    public App topology(String topology) {
        return flag("topology", topology);
    }

    /** Also fails the test on what no lock can prevent. */
    public App fenced() {
        return flag("fenced", true);
    }

    /** Runs only the plans that find most bugs. With a budget, further plans follow until it is spent. */
    public App quick() {
        return flag("quick", true);
    }

    /** Limits the runs that search the orders of requests; 0 turns them off. */
    public App orders(int runs) {
        return flag("orders", runs);
    }

    /** With 2, also tries pairs of faults. */
    public App faults(int faults) {
        return flag("faults", faults);
    }

    /** Sets the virtual time from SIGTERM until a worker is killed. */
    public App grace(Duration grace) {
        return flag("grace", grace.toMillis() + "ms");
    }

    /** Declares the keys that are locks, by patterns such as "lock:*". */
    public App lockKey(String... patterns) {
        return flag("lock-key", List.of(patterns));
    }

    /** Declares keys that are no locks, by patterns such as "cache:*". */
    public App dataKey(String... patterns) {
        return flag("data-key", List.of(patterns));
    }

    /** Runs on all cores, each with a temporary copy of the PostgreSQL database. */
    public App cloneDatabases() {
        return flag("clone-databases", true);
    }

    /** Also prints the schedule of each design limit. */
    public App showLimits() {
        return flag("show-limits", true);
    }

    @Override // compiled tests link to this return type
    public App budget(Duration budget) {
        return super.budget(budget);
    }

    /** Sets the seed of the search. */
    public App seed(long seed) {
        return flag("seed", Long.toUnsignedString(seed));
    }

    private App step(String role, Object step) {
        steps.put(role, step);
        return this;
    }

    @Override
    App self() {
        return this;
    }
}
