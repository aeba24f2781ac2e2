package dev.runbook.system;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.StepContext;
import java.util.Optional;

/**
 * Computes the digests of a file. Unlike the state of a path, the result is never saved with a plan.
 *
 * @param fileName the name of the file if the path is a directory
 */
record FileDigestQuery(String path, String fileName, String algorithm) implements PluginQuery {
    static final ShellScript SCRIPT = ShellScript.of(FileDigestQuery.class, "downloads.sh");

    /** The digest with the requested algorithm, and the SHA-256 of the same content. */
    record Digests(String requested, String sha256) {}

    @Override
    public ShellCall call() {
        return SCRIPT.call("system_print_digests", path, fileName, algorithm);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }

    /** Returns the digests from before the run, or empty if the file was missing or unreadable. */
    Optional<Digests> findDigests(StepContext context, String host) {
        if (context.findResultOn(host, this).orElse(null) instanceof HostQueryResult.TextResult(var text)
                && text.matches("[0-9a-f]+ [0-9a-f]{64}")) {
            var words = text.split(" ", 2);
            return Optional.of(new Digests(words[0], words[1]));
        }
        return Optional.empty();
    }
}
