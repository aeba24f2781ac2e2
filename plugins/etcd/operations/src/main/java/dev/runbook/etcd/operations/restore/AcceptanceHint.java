package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.SuggestedCommand;

/** Says how to accept a problem that a run finds after it has started. */
final class AcceptanceHint {
    private AcceptanceHint() {}

    /** Returns a clause in the imperative. A resume and a saved plan cannot be repeated with another input. */
    static String format(String code) {
        var command = String.join(" ", SuggestedCommand.Invocation.current().arguments());
        return command.matches("(?s)(revert|backups|(plan|apply) ([\\w-]+|\\S+\\.ya?ml))( .*)?")
                ? "run " + SuggestedCommand.repeatWith("allow=" + code).inBackticks()
                : "create a new plan with -e allow=" + code;
    }
}
