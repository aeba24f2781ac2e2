package dev.runbook.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.testkit.ExternalState;
import dev.runbook.engine.testkit.StepContract;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the step type against a real HAProxy. */
@Tag("slow")
class HaproxyServerStepTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void startHaproxy() throws Exception {
        var configuration = Files.writeString(directory.resolve("haproxy.cfg"), """
            global
              stats socket %1$s/admin.sock level admin
              maxconn 10
            listen web
              bind unix@%1$s/web.sock
              server a 127.0.0.1:1
              server b 127.0.0.1:2
            """.formatted(directory));
        var daemon =
                new ProcessBuilder("haproxy", "-D", "-f", configuration.toString(), "-p", directory + "/pid").start();
        assertThat(daemon.waitFor()).isZero();
    }

    @AfterEach
    void stopHaproxy() throws IOException {
        ProcessHandle.of(Long.parseLong(
                        Files.readString(directory.resolve("pid")).strip()))
                .ifPresent(ProcessHandle::destroy);
    }

    @Test
    void restoresTheStateThatEachServerHad() throws Exception {
        StepContract.forSteps("""
            - haproxy-server: {server: web/a, state: drain, socket: %1$s/admin.sock}
            - haproxy-server: {server: web/b, state: ready, socket: %1$s/admin.sock}
            """.formatted(directory))
                .withExternalState(new Servers())
                .verify();
    }

    @Test
    void restoresServerThatOneRunChangesTwice() throws Exception {
        StepContract.forSteps("""
            - haproxy-server: {server: web/a, state: drain, socket: %1$s/admin.sock}
            - haproxy-server: {server: web/a, state: maint, socket: %1$s/admin.sock}
            """.formatted(directory))
                .withExternalState(new Servers())
                .changing(StepContract.Change.EVERY_RUN)
                .verify();
    }

    /** Reads the states with another command than the plugin does, so that a misread field cannot pass. */
    private final class Servers implements ExternalState {
        @Override
        public void reset() throws IOException {
            assertThat(send("set server web/a state ready; set server web/b state maint"))
                    .isBlank();
        }

        @Override
        public Map<String, String> read() throws IOException {
            return send("show stat")
                    .lines()
                    .filter(line -> line.startsWith("web,"))
                    .map(line -> line.split(",", -1))
                    .filter(fields -> Set.of("DRAIN", "MAINT").contains(fields[17]))
                    .collect(Collectors.toMap(
                            fields -> "haproxy web/" + fields[1], fields -> fields[17].toLowerCase(Locale.ROOT)));
        }

        private String send(String command) throws IOException {
            try (var socket = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("admin.sock")))) {
                socket.write(StandardCharsets.UTF_8.encode(command + "\n"));
                return new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }
}
