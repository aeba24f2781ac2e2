package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;

/** Ends the parsing of a document that exceeds a limit, or whose structure is in doubt. */
final class YamlAbortException extends RuntimeException {
    private final transient Problem problem;

    YamlAbortException(Problem problem) {
        super(problem.summary(), null, false, false);
        this.problem = problem;
    }

    Problem problem() {
        return problem;
    }
}
