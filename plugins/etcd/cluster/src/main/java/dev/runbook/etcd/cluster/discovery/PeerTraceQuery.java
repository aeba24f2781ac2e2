package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;
import java.util.Locale;

/**
 * Looks for traces of other members on a host.
 *
 * @param unit the member's systemd unit, or an empty string for a static pod
 * @param isAlone whether the member lists no peers. Only then are its log and the Kubernetes API read.
 */
record PeerTraceQuery(int peerPort, String unit, boolean isAlone) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(PeerTraceQuery.class, "peers.sh");

    /** The first word of a line of the result. */
    enum TraceKind {
        /** An address that the host itself uses for peer traffic. */
        OWN,
        /** An address that has connected to the peer port. */
        CONNECTED,
        /** The host of a peer URL in the member's log. */
        LOGGED,
        /** The host of an etcd pod, according to the Kubernetes API. */
        POD,
        /** The message with which the member has just rejected a peer. The message has no address. */
        REJECTION;

        List<String> listValues(String output) {
            var prefix = name().toLowerCase(Locale.ROOT) + " ";
            // ss prints an IPv4 address on an IPv6 socket as [::ffff:10.0.0.1].
            return output.lines()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()).replaceAll("\\[(::ffff:)?|]|%.*", ""))
                    .distinct()
                    .toList();
        }
    }

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_print_peer_traces", List.of(String.valueOf(peerPort), unit, String.valueOf(isAlone)));
    }

    /** Reports no traces, because a simulated host has neither sockets nor logs. */
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult("");
    }
}
