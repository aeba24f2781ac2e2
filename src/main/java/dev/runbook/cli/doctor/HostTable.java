package dev.runbook.cli.doctor;

import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.reports.live.TerminalStatusLine;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.doctor.diagnosis.HostSummary;
import dev.runbook.etcd.doctor.rounds.DoctorSession;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Shows the progress of an examination. On a terminal, the table of hosts fills as the answers arrive. The table has
 * only observations, because a conclusion must wait for every host.
 */
final class HostTable implements DoctorSession.Listener {
    private static final String WAITING = "waiting";

    private final Terminal terminal;
    private final NodeSet nodes;
    private final Clock clock;
    private final boolean isEnabled;
    private final Map<String, HostSummary> rows = new LinkedHashMap<>();

    HostTable(Terminal terminal, NodeSet nodes, Clock clock, boolean isEnabled) {
        this.terminal = terminal;
        this.nodes = nodes;
        this.clock = clock;
        this.isEnabled = isEnabled;
        for (var host : nodes.nodes().keySet()) {
            rows.put(host, HostSummary.ofSshState(host, WAITING));
        }
    }

    private boolean isDrawn() {
        return isEnabled && terminal.supportsLiveProgress() && !terminal.isJsonEnabled();
    }

    @Override
    public ProgressTracker trackProgress() {
        if (!isDrawn()) {
            return isEnabled ? FactGatheringProgress.start(terminal, nodes, clock) : ProgressTracker.NONE;
        }

        draw();
        return new ProgressTracker() {
            private boolean isClosed;

            @Override
            public synchronized void onHostFinished(String host) {
                if (!isClosed) {
                    markFinished(host);
                }
            }

            @Override
            public synchronized void close() {
                // The table stays until the diagnosis replaces it, so ignore hosts that finish from now on.
                isClosed = true;
            }
        };
    }

    private synchronized void markFinished(String host) {
        var state = nodes.node(host).hasOpenSession() ? HostSummary.OK : HostSummary.FAILED;
        rows.replace(host, HostSummary.ofSshState(host, WAITING), HostSummary.ofSshState(host, state));
        draw();
    }

    @Override
    public synchronized void show(List<HostSummary> hosts, Set<String> pending) {
        for (var host : hosts) {
            rows.put(host.host(), pending.contains(host.host()) ? HostSummary.ofSshState(host.host(), WAITING) : host);
        }
        draw();
    }

    private synchronized void draw() {
        if (isDrawn() && !Terminal.isAsking()) {
            showLines(terminal, DiagnosisFormatter.renderHosts(new ArrayList<>(rows.values())));
        }
    }

    @Override
    public void onNotice(String text) {
        terminal.printNote(text);
    }

    @Override
    public boolean isAsking() {
        return Terminal.isAsking();
    }

    @Override
    public void hide() {
        if (isDrawn()) {
            showLines(terminal, List.of());
        }
    }

    /** Draws lines below the printed output, in place of the earlier lines. */
    static void showLines(Terminal terminal, List<String> lines) {
        terminal.showProgressRows(limit -> lines.stream()
                .limit(limit)
                .map(text -> new TerminalStatusLine(text, "", "", "", TerminalStatusLine.RowStyle.PLAIN))
                .toList());
    }
}
