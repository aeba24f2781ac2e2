package dev.runbook.cli.colleague;

import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A person who finds the control plane broken, knows nothing of the run, and tries to help. */
final class Colleague {
    /** A directory that the colleague has moved. */
    record Move(TestClusterNode host, String from, String to) {}

    private final Hosts hosts;
    private final WritingClient client;
    private final List<Move> moves = new ArrayList<>();

    Colleague(Hosts hosts, WritingClient client) {
        this.hosts = hosts;
        this.client = client;
    }

    /** Acts on the hosts, and then waits a moment to see whether that has helped. */
    void intervene(Scenario.Intervention intervention) throws InterruptedException {
        var nodes = intervention.hosts().stream().map(hosts.nodes()::get).toList();
        for (var made : ParallelTasks.mapInParallel(nodes, node -> act(intervention.action(), node))) {
            moves.addAll(made);
        }
        client.allowWrites(nodes, Duration.ofSeconds(hosts.cluster().isStacked() ? 40 : 5));
    }

    private List<Move> act(Scenario.Action action, TestClusterNode node) {
        if (action == Scenario.Action.REBOOT) {
            node.kill();
            node.start();
            return List.of();
        }
        return hosts.call(node, action.name().toLowerCase(Locale.ROOT))
                .lines()
                .map(line -> line.split(" ", 2))
                .map(paths -> new Move(node, paths[0], paths[1]))
                .toList();
    }

    List<Move> listMoves() {
        return List.copyOf(moves);
    }
}
