package dev.runbook.node.ssh;

import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.local.LocalTransport;
import dev.runbook.node.shell.wire.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A program of this machine whose streams are a connection, as ssh's ProxyCommand. */
final class ProxyCommand {
    private static final int LONGEST_REASON = 500;
    private static final Duration LAST_WORDS = Duration.ofSeconds(1);

    private final LocalTransport machine = new LocalTransport();
    private final String command;
    private volatile String errors = "";
    private volatile Thread listener = Thread.ofPlatform().unstarted(() -> {});

    /** @param command for the shell, without tokens */
    ProxyCommand(String command) {
        this.command = command;
    }

    /** What the program said last, for a message; often nothing. */
    String said() {
        try {
            // What it said before it ended may be on its way still.
            listener.join(LAST_WORDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var text = errors.strip().replaceAll("\\s+", " ");
        var last = text.substring(Math.max(0, text.length() - LONGEST_REASON));
        return "; its ProxyCommand said: " + (last.isEmpty() ? "nothing" : last);
    }

    Channel start() throws IOException {
        try {
            var program = machine.start("exec " + command, true);
            listener = Thread.ofPlatform().daemon().name("proxy-command-errors").start(() -> listen(program.errors()));
            return program;
        } catch (NodeUnreachable e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    void close() {
        machine.close();
    }

    private void listen(InputStream stream) {
        try (stream) {
            var buffer = new byte[1024];
            var heard = new StringBuilder();
            for (var count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
                // A program that talks for hours, as ssh -v does, must not fill the memory.
                if (heard.length() < LONGEST_REASON * 10) {
                    heard.append(new String(buffer, 0, count, StandardCharsets.UTF_8));
                    errors = heard.toString();
                }
            }
        } catch (IOException ended) {
            // The program is gone, and with it what it had to say.
            return;
        }
    }
}
