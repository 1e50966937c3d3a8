package io.holdfast;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Describes a failed assertion in one line, which is what a report quotes. */
final class Assertions {
    private static final Pattern LIBRARY =
        Pattern.compile("(java|jdk|kotlin|junit|org\\.(junit|opentest4j|assertj|hamcrest|testng)|com\\.google\\.common)\\..*");

    private Assertions() {}

    static String describe(AssertionError failure) {
        String text = failure.toString().strip().replaceAll("\\s*\\R\\s*", " ");
        for (StackTraceElement frame : failure.getStackTrace()) {
            if (frame.getFileName() != null && frame.getLineNumber() > 0 && !LIBRARY.matcher(frame.getClassName()).matches()) {
                return text + (failure.getMessage() == null ? source(frame) : "") + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")";
            }
        }
        return text;
    }

    /** Returns the statement of an assert without a message, of which the JVM keeps nothing. */
    private static String source(StackTraceElement frame) {
        Path file = Path.of("src/test/java", frame.getClassName().split("\\.")).resolveSibling(frame.getFileName());
        try {
            List<String> lines = Files.readAllLines(file);
            return frame.getLineNumber() > lines.size() ? "" : ": " + lines.get(frame.getLineNumber() - 1).strip();
        } catch (IOException e) {
            return ""; // the project has another layout
        }
    }
}
