package dev.runbook.cli.schedule;

import dev.runbook.api.model.Problem;

/** Thrown if a scheduled run would not work, or would expose a secret. */
final class RefusedException extends Exception {
    final transient Problem problem;

    RefusedException(Problem problem) {
        super(problem.summary());
        this.problem = problem;
    }
}
