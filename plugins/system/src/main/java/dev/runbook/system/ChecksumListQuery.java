package dev.runbook.system;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.Checksum;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretMasker;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Downloads a list of checksums, such as {@code SHA256SUMS}, so that the plan can state the checksum of a download.
 *
 * @param command the arguments of {@code env} that print the list
 */
record ChecksumListQuery(String algorithm, List<String> command) implements PluginQuery {
    @Override
    public ShellCall call() {
        return FileDigestQuery.SCRIPT.call("system_print_checksum_list", command);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        host.recordAssumption(
                "assuming that " + SecretMasker.maskSecrets(command.getLast()) + " has a checksum for the download");
        return new HostQueryResult.TextResult("0".repeat(Checksum.countDigits(algorithm)));
    }

    /** Finds the checksum of a file in the output of sha256sum, in the BSD format, or in a file with only a digest. */
    static Optional<Checksum> findChecksum(String list, String algorithm, String fileName) {
        var digest = "(\\p{XDigit}{" + Checksum.countDigits(algorithm) + "})";
        var name = "(?:\\./)?" + Pattern.quote(fileName);
        return Stream.of(
                        "(?m)^" + digest + "[ \\t]+\\*?" + name + "$",
                        "(?m)^[\\w-]+ ?\\(" + name + "\\) ?= " + digest + "$",
                        "\\A" + digest + "(?: +-)?\\z")
                .flatMap(pattern ->
                        Pattern.compile(pattern).matcher(list.strip()).results())
                .map(match -> new Checksum(algorithm, match.group(1)))
                .findFirst();
    }
}
