package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.Poller;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The predicted result of a restore, to compare with what the members report. Member IDs are keyed by host. */
public record ExpectedRestoreState(Map<String, String> memberIds, String clusterId, long revision) {
    private static final Pattern PREDICTION = Pattern.compile(
            "(?m)^ +(\\S+): the member at \\S+ has ID ([0-9a-f]+) in cluster ([0-9a-f]+), revision >= (\\d+)");

    /**
     * Parses the member IDs, cluster ID and revision that {@code runbook apply -v} prints after verifying them against
     * the plan.
     */
    public static ExpectedRestoreState parse(String stdout) {
        Map<String, String> members = new HashMap<>();
        Set<String> clusters = new LinkedHashSet<>();
        Set<String> revisions = new LinkedHashSet<>();
        PREDICTION.matcher(stdout).results().forEach(found -> {
            members.put(found.group(1), found.group(2));
            clusters.add(found.group(3));
            revisions.add(found.group(4));
        });
        assertThat(clusters).as("predicted cluster IDs in%n%s", stdout).hasSize(1);
        assertThat(revisions).as("predicted revisions").hasSize(1);
        return new ExpectedRestoreState(
                members,
                clusters.iterator().next(),
                Long.parseLong(revisions.iterator().next()));
    }

    /** Reads the prediction of a finished run whose own output was brief. */
    public static ExpectedRestoreState read(CliRunner program, CliResult run) {
        return parse(
                program.run("runs", "watch", run.runId()).expect(ExitCode.DONE).stdout());
    }

    public void assertMatches(ControlPlane controlPlane) {
        assertThat(controlPlane.memberIds()).isEqualTo(memberIds);
        assertThat(controlPlane.clusterIds()).isEqualTo(controlPlane.sameForAllNodes(clusterId));
        assertThat(Set.copyOf(controlPlane.hashes(revision).values()))
                .as("KV hash at revision %d: %s", revision, controlPlane.hashes(revision))
                .hasSize(1);
        if (controlPlane.isStacked()) {
            // A ready API server fails a single check if etcd is slow at that moment.
            Poller.pollUntil("ready API servers", Duration.ofSeconds(15), () -> {
                var readiness = controlPlane.readiness();
                return readiness.values().stream().allMatch("ok"::equals) ? "" : readiness.toString();
            });
        }
    }
}
