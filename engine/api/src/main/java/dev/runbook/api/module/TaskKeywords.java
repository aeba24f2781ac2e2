package dev.runbook.api.module;

import dev.runbook.api.model.SecretText;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The keywords of a task, including the inherited ones. Each is evaluated once, when it is first needed. */
public interface TaskKeywords {
    /** Returns the variables under {@code environment}. */
    Map<String, SecretText> environment();

    /** Returns the limit that {@code timeout} or {@code async} sets. */
    Optional<Duration> timeout();

    /** Returns the value of {@code async}, if it is positive. */
    Optional<Duration> async();

    /** Returns whether the task has {@code async} and {@code poll: 0}. */
    boolean isDetached();

    /** Returns the value of {@code check_mode}. */
    Optional<Boolean> checkMode();

    /** Returns whether {@code diff} is true, or may be true in the run. */
    boolean showsDiff();

    boolean hasNoLog();

    boolean registersResult();

    /** Returns whether the task has or inherits a keyword such as {@code notify}. */
    boolean hasKeyword(String name);

    /** Returns false if the task has a literal {@code changed_when: false}. */
    boolean mayReportChange();

    /** Returns whether the task defines a variable under its own {@code vars}. */
    boolean hasOwnVariable(String name);

    /** Evaluates such a variable. Returns empty if it is missing, null or {@code omit}. */
    Optional<Object> findOwnVariable(String name);

    /** Returns the error for such a variable that has the wrong type. {@code expectation} is a sentence without a period. */
    RuntimeException rejectOwnVariable(String name, String expectation);
}
