package dev.runbook.cli.life;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.TestClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Clients that write continuously to each member of an external cluster. They measure the latency from request to
 * response, excluding process startup and connection setup.
 */
final class BackgroundWriters implements AutoCloseable {
    private static final String LOG = "/run/writer.log";
    private static final String WRITE_SCRIPT = """
        while :; do
            curl -sS -m 10 --rate 15/s -w '%{stderr}%{http_code} %{time_pretransfer} %{time_total}\\n' \\
                --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/healthcheck-client.crt \\
                --key /etc/etcd/pki/healthcheck-client.key -d '{"key":"L3dyaXRlcg==","value":"MQ=="}' \\
                'https://127.0.0.1:2379/v3/kv/put#[1-300]' 2>&1 >/dev/null |
                while read -r line; do echo "$line" >>/run/writer.log; done
        done
        """;

    private final ControlPlane members;

    private BackgroundWriters(ControlPlane members) {
        this.members = members;
    }

    /** The latency of each successful write in milliseconds, and the output of each failed write. */
    record WriteResults(List<Double> milliseconds, List<String> failed) {
        private double percentile(double fraction) {
            return milliseconds.get((int) (fraction * (milliseconds.size() - 1)));
        }

        @Override
        public String toString() {
            return "%d writes, %d failed, median %.1f ms, 99%% %.1f ms, slowest %.1f ms"
                    .formatted(milliseconds.size(), failed.size(), percentile(0.5), percentile(0.99), percentile(1));
        }
    }

    /** Starts a writer on every host. */
    static BackgroundWriters startOn(ControlPlane members) {
        members.mapNodes(node -> node.exec("rm -f " + LOG + "; systemd-run -q --unit writer sh -c '"
                        + WRITE_SCRIPT.replace("'", "'\\''") + "'")
                .requireSuccess("write on " + node.name()));
        return new BackgroundWriters(members);
    }

    /** Returns each host's writes since the previous call, after waiting for at least {@code minWrites} per host. */
    Map<String, WriteResults> collectResults(int minWrites) {
        return members.mapNodes(node -> readResults(node, minWrites));
    }

    private static WriteResults readResults(TestClusterNode node, int minWrites) {
        var lines = node.exec(
                        Duration.ofMinutes(2),
                        "until [ \"$(wc -l <%1$s)\" -ge %2$d ]; do sleep 0.1; done; mv %1$s %1$s.read; sleep 0.2; cat %1$s.read"
                                .formatted(LOG, minWrites))
                .requireSuccess("writes on " + node.name())
                .lines()
                .toList();
        return new WriteResults(
                lines.stream()
                        .filter(BackgroundWriters::isSuccess)
                        .map(line -> line.split(" "))
                        .map(part -> 1000 * (Double.parseDouble(part[2]) - Double.parseDouble(part[1])))
                        .sorted()
                        .toList(),
                lines.stream().filter(line -> !isSuccess(line)).toList());
    }

    private static boolean isSuccess(String line) {
        return line.startsWith("200 ");
    }

    @Override
    public void close() {
        members.mapNodes(node -> node.exec("systemctl stop writer").requireSuccess("stop writing on " + node.name()));
    }
}
