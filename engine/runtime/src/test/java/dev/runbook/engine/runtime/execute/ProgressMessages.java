package dev.runbook.engine.runtime.execute;

/** Gives the tests of other packages the progress messages of the executor. */
public final class ProgressMessages {
    public static final String RECONNECTING = StepRunner.RECONNECTING_MESSAGE;

    private ProgressMessages() {}
}
