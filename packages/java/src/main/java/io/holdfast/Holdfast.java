package io.holdfast;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tests locks and applications under faults. With JUnit, {@link HoldfastExtension} passes one to
 * each test. The methods throw an AssertionError with the report unless the test ran and passed.
 */
public final class Holdfast {
    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final String testId;
    private final List<String> rerun;
    private final Consumer<Result> attach;
    private int calls;

    /** For other test runners. The ID must differ between tests, because it names the directory of their reports. */
    public Holdfast(String testId) {
        this(testId, List.of(), result -> {});
    }

    Holdfast(String testId, List<String> rerun, Consumer<Result> attach) {
        this.testId = testId;
        this.rerun = rerun;
        this.attach = attach;
    }

    /** Tests a lock with the scenarios that fit it and a fault search, and fails on bugs. */
    public Result checkLock(Class<? extends LockAdapter<?>> lock) {
        return checkLock(lock, new LockOptions());
    }

    /** Tests a lock with options. */
    public Result checkLock(Class<? extends LockAdapter<?>> lock, LockOptions options) {
        try {
            lock.getDeclaredConstructor();
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(lock.getName() + " must be a top-level or static class with a constructor without parameters", e);
        }
        Set<String> overridden = overridden(lock);
        List<String> abilities = new ArrayList<>(options.abilities);
        Stream.of("extend", "fence", "remaining").filter(overridden::contains).forEach(m -> abilities.add(m.replace("remaining", "until")));
        Map<String, Object> declared = new HashMap<>(options.declared);
        declared.putAll(Map.of("abilities", abilities, "readers", overridden.contains("acquireRead"), "warm_up", overridden.contains("close")));
        List<String> command = childCommand(options, "lock", lock.getName());
        return run("lock", Map.of("name", lock.getSimpleName(), "command", command, "declared", declared, "scenarios", options.scenarios), options);
    }

    /** Tests the lock of a lock file, which declares its guarantees. */
    public Result checkLock(String file, LockOptions options) {
        Map<String, Object> declared = new HashMap<>(options.declared);
        declared.put("abilities", options.abilities);
        return run("lock", Map.of("file", file, "declared", declared, "scenarios", options.scenarios), options);
    }

    /** Runs copies of an application's worker under faults, and fails if its invariant breaks. */
    public Result checkApp(App app) {
        Map<String, Object> described = new HashMap<>();
        if (app.steps.get("worker") instanceof App.Step worker) {
            String name = methodOf("worker", worker).getImplMethodName();
            if (name.startsWith("lambda$")) { // lambda$METHOD$HASH$N
                described.put("definedIn", name.split("\\$")[1]);
            } else {
                described.put("name", name);
            }
        }
        app.steps.forEach((role, step) -> described.put(role, command(app, role, step)));
        Map<String, Object> programs = new HashMap<>();
        app.programs.forEach((name, line) -> programs.put(name, command(app, "worker", line)));
        described.put("programs", programs);
        described.put("requests", app.requests.stream().map(step -> command(app, "request", step)).toList());
        return run("app", described, app);
    }

    /** Describes a step or a shell command to the program. */
    private Map<String, Object> command(App app, String role, Object step) {
        if (step instanceof App.Step code) {
            SerializedLambda method = methodOf(role, code);
            return Map.of("args", childCommand(app, role, method.getImplClass().replace('/', '.'), method.getImplMethodName()));
        }
        return Map.of("shell", step);
    }

    /** Returns the names of the optional methods that a lock overrides, directly or through a bridge method. */
    private static Set<String> overridden(Class<?> lock) {
        Set<String> names = new HashSet<>();
        for (Class<?> type = lock; type != LockAdapter.class; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                try {
                    names.add(LockAdapter.class.getDeclaredMethod(method.getName(), method.getParameterTypes()).getName());
                } catch (NoSuchMethodException e) {
                    continue; // one of its own
                }
            }
        }
        return names;
    }

    private static SerializedLambda methodOf(String role, App.Step step) {
        String rule = role + " runs in another JVM, so it must be a static method or a lambda that captures nothing";
        try {
            Method describe = step.getClass().getDeclaredMethod("writeReplace");
            describe.setAccessible(true);
            if (describe.invoke(step) instanceof SerializedLambda lambda
                && lambda.getImplMethodKind() == MethodHandleInfo.REF_invokeStatic && lambda.getCapturedArgCount() == 0) {
                return lambda;
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(rule, e);
        }
        throw new IllegalArgumentException(rule);
    }

    private static List<String> childCommand(Options<?> options, String... args) {
        // A run is too short for the optimizing compiler. Assertions are on, as in the test itself.
        List<String> command = new ArrayList<>(List.of(JAVA, "-XX:TieredStopAtLevel=1", "-ea"));
        command.addAll(options.jvmArgs);
        command.add(Child.class.getName());
        command.addAll(List.of(args));
        return command;
    }

    private Result run(String kind, Map<String, Object> subject, Options<?> options) {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Map<String, Object> request = new HashMap<>(Map.of(
            kind, subject, "id", testId + " " + ++calls, "directory", Path.of("").toAbsolutePath().toString(),
            "runtime", "java", "executable", JAVA, "options", options.flags, "env", options.env,
            "path", Stream.of(classPath.split(File.pathSeparator)).map(entry -> new File(entry).getAbsolutePath()).toList()));
        request.put("rerun", rerun);
        request.put("baseline", options.baseline);
        Result result;
        try {
            result = Result.parse(exchange(Json.write(request)));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot read holdfast's result", e);
        }
        attach.accept(result);
        if (result.exitCode() != 0) {
            throw new AssertionError("\n" + result.text());
        }
        return result;
    }

    /** The program stops when its input is closed. */
    private static String exchange(String request) throws IOException, InterruptedException, ExecutionException {
        Process process = new ProcessBuilder(Program.find(), "package-test").start();
        FutureTask<String> response = new FutureTask<>(() -> new String(process.getInputStream().readAllBytes(), UTF_8));
        // Through System.err, which build tools relay; the inherited stream may be their own channel.
        Thread progress = new Thread(() -> new BufferedReader(new InputStreamReader(process.getErrorStream(), UTF_8)).lines().forEach(System.err::println));
        new Thread(response).start();
        progress.start();
        try (OutputStream input = process.getOutputStream()) {
            input.write((request + "\n").getBytes(UTF_8));
            input.flush();
            progress.join();
            return response.get();
        }
    }
}
