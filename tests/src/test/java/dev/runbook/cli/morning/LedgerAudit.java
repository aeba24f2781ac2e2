package dev.runbook.cli.morning;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.morning.WriteLedger.Side;
import dev.runbook.fleet.TestClusterNode;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Compares the members and the retained copies with the ledger. A real etcd reads all data. */
final class LedgerAudit {
    /** Matches a retained directory. The output of a restore names one path for all its hosts. */
    private static final Pattern COPY = Pattern.compile("(?:(\\w+):)?(/var/lib/etcd[\\w/]*\\.runbook-[\\w/-]*\\w)");

    private final MorningHosts hosts;
    private final WriteLedger ledger;
    private final Side chosen;
    private final Set<String> searchedCopies = new HashSet<>();

    /** The writes that were in a named copy. The test may later destroy that copy with an earlier disk. */
    private final Set<String> retained = new HashSet<>();

    LedgerAudit(MorningHosts hosts, WriteLedger ledger, Side chosen) {
        this.hosts = hosts;
        this.ledger = ledger;
        this.chosen = chosen;
    }

    /** Checks that all hosts form one cluster, which has every write of the chosen side and none of another side. */
    void checkCluster() {
        // Each member must have the writes that were just sent through the other members.
        ledger.writeThrough(hosts.nodes());
        var expected = ledger.listWrites(List.of(Side.SHARED, chosen));
        for (var node : hosts.nodes()) {
            var values = runEtcdctl(node, "get", "--prefix", WriteLedger.PREFIX, "--print-value-only");
            assertThat(values).as("the writes on %s", node.name()).containsAll(expected);
            assertThat(listOtherWrites().stream().filter(values::contains))
                    .as("the writes of other sides on %s", node.name())
                    .isEmpty();
        }
        assertThat(runEtcdctl(hosts.nodes().getFirst(), "member", "list"))
                .as("the members, which must be started and must not be learners")
                .hasSameSizeAs(hosts.nodes())
                .allMatch(line -> line.contains(", started, ") && line.endsWith(", false"));
        System.out.println("  " + expected.size() + " writes are in the cluster");
    }

    private List<String> runEtcdctl(TestClusterNode node, String... arguments) {
        return hosts.cluster()
                .fleet()
                .runEtcdctl(node, arguments)
                .requireSuccess("query the member on " + node.name())
                .lines()
                .toList();
    }

    private Set<String> listOtherWrites() {
        return ledger.listWrites(EnumSet.complementOf(EnumSet.of(Side.SHARED, chosen)));
    }

    /** Checks that every write of the other sides is in a directory that the output names. */
    void checkCopies(String output) {
        var missing = listOtherWrites();
        missing.removeAll(retained);
        // The copies that were named last are the most likely ones.
        for (var copy : COPY.matcher(output).results().toList().reversed()) {
            for (var node : hosts.nodes()) {
                var location = node.name() + ":" + copy.group(2);
                boolean isNamed = copy.group(1) == null || copy.group(1).equals(node.name());
                if (isNamed && !missing.isEmpty() && searchedCopies.add(location)) {
                    retained.addAll(hosts.call(node, "read_copy " + WriteLedger.PREFIX + " " + copy.group(2))
                            .lines()
                            .toList());
                    int before = missing.size();
                    missing.removeAll(retained);
                    System.out.println("  " + (before - missing.size()) + " other writes are in " + location);
                }
            }
        }
        assertThat(missing)
                .as("the writes of other sides that are in no named copy")
                .isEmpty();
    }
}
