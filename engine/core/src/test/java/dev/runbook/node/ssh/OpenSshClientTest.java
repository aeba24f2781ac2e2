package dev.runbook.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.model.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The way, the login and the trust of the system's {@code ssh}, against real sshds: a host and two jump hosts. */
@Tag("slow")
class OpenSshClientTest extends ConfiguredHosts {
    OpenSshClientTest() {
        super(Connection.Ssh.Client.OPENSSH);
    }

    @BeforeEach
    void describe() throws IOException {
        known("cp1", host);
        known("one", first);
        known("two", second);
        // Each alias is known by the file of its own block. Whatever these allow, the keys are checked.
        Files.writeString(
                config,
                block("cp1", host) + block("one", first) + block("two", second) + "Host *\nStrictHostKeyChecking no\n");
    }

    @Test
    void itsOwnSettingsCount() throws Exception {
        connects("cp1");
        connects("-S /nowhere -o ControlPath=/nowhere -o ControlMaster=auto -o ControlPersist=60s cp1");
        assertThat(refused("-l daemon cp1")).contains("Permission denied");
        assertThat(refused("-p 1 cp1")).contains("127.0.0.1 port 1", "refused");
    }

    @Test
    void everyMachineOnTheWayIsChecked() throws Exception {
        connects("-J one,two cp1");
        for (var changed : List.of(first, second, host)) {
            var name = changed == host ? "cp1" : changed == first ? "one" : "two";
            changed.newHostKey("ed25519");
            assertThat(refused("-J one,two cp1"))
                    .contains("shows another host key (SHA256:", "than " + changed.knownHosts() + ":1 has");
            changed.write(changed.knownHosts(), "");
            assertThat(refused("-J one,two cp1")).contains("Host key verification failed");
            changed.write(changed.knownHosts(), changed.hostLine(name));
        }
        connects("-J one,two cp1");
    }

    @Test
    void withoutSettingsTheInventoryAloneCounts() throws Exception {
        host.write(host.knownHosts(), host.hostLine(host.name()));
        works(host.settings(), host.connection());
        works(host.settings(), host.through(host.connection()));
        host.write(host.knownHosts(), "");
        works(host.settings().acceptingNew(), host.connection());
        assertThat(host.knownHosts()).content().startsWith(host.name());
    }
}
