package dev.runbook.engine.controller.reports.junit;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A named group of test cases, with optional output text that is shown with them. */
public record JunitSuite(String name, Instant startTime, List<TestCase> cases, String output) {
    public JunitSuite {
        cases = List.copyOf(cases);
    }

    /** One test case. The group is the JUnit class name, by which CI servers group test cases. */
    public record TestCase(String group, String name, Duration duration, TestResult result) {}

    public sealed interface TestResult {
        record PassedResult() implements TestResult {}

        /**
         * A failed JUnit test case, with a one-line message, a stable type such as an error code, and the full details.
         */
        record FailedResult(String message, String type, String text) implements TestResult {}

        record SkippedResult(String reason) implements TestResult {}
    }

    long count(Class<? extends TestResult> kind) {
        return cases.stream().map(TestCase::result).filter(kind::isInstance).count();
    }

    Duration computeTotalDuration() {
        return cases.stream().map(TestCase::duration).reduce(Duration.ZERO, Duration::plus);
    }
}
