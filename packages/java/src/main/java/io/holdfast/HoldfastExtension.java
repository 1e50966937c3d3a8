package io.holdfast;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** The JUnit extension. It supplies parameters of type {@link Holdfast}, and attaches their reports to the test. */
public final class HoldfastExtension implements TestExecutionExceptionHandler, ParameterResolver {
    /** JUnit calls this for {@code @ExtendWith(HoldfastExtension.class)}. */
    public HoldfastExtension() {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Holdfast.class;
    }

    @Override
    public Holdfast resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return new Holdfast(context.getUniqueId(), rerun(context), result -> {
            if (result.exitCode() == 0) {
                System.out.println(result.text());
            }
            for (Path report : result.reports()) {
                context.publishReportEntry("attachment", report.toString());
                System.out.println("[[ATTACHMENT|" + report + "]]"); // read from JUnit XML by Jenkins and GitLab
            }
        });
    }

    /** Maven repeats a failure's message in its summary, so there the message is the headline, and the report is its cause. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        StackTraceElement[] stack = thrown.getStackTrace();
        boolean isReport = thrown instanceof AssertionError && stack.length > 0 && stack[0].getClassName().equals(Holdfast.class.getName());
        if (!isReport || !underMaven()) {
            throw thrown;
        }
        AssertionError headline = new AssertionError(thrown.getMessage().strip().split("\n", 2)[0], thrown);
        headline.setStackTrace(stack);
        throw headline;
    }

    private static boolean underMaven() {
        return System.getProperty("surefire.test.class.path") != null;
    }

    /** Returns the build tool's command that runs only this test, in its module's directory. An IDE has none. */
    private static List<String> rerun(ExtensionContext context) {
        String type = context.getRequiredTestClass().getName();
        String method = context.getTestMethod().map(m -> m.getName()).orElse("*");
        if (System.getProperty("org.gradle.test.worker") != null) {
            return List.of(wrapperOr("gradle"), "test", "--tests", type + "." + method);
        }
        if (underMaven()) {
            return List.of(wrapperOr("mvn"), "test", "-Dtest=" + type + "#" + method);
        }
        return List.of();
    }

    private static String wrapperOr(String tool) {
        String wrapper = "./" + tool + "w";
        return Files.isExecutable(Path.of(wrapper)) ? wrapper : tool;
    }
}
