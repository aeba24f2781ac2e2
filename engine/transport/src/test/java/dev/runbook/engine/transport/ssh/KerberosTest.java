package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withOpenSshConfig;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection.SshClientType;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a login with only a ticket from a real Kerberos KDC, which requires the system's {@code ssh}. */
@Timeout(60)
@Tag("slow")
class KerberosTest {
    @TempDir
    private Path directory;

    /** Logs in from a separate process, because the ticket is located through environment variables. */
    static final class Login {
        private Login() {}

        public static void main(String[] arguments) throws NodeUnreachableException {
            var ssh = new HostConnectionConfig.SshConnection(
                    "localhost",
                    Integer.parseInt(arguments[0]),
                    "root",
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                    List.of("-o", "GSSAPIAuthentication=yes", "-p", arguments[0], "-l", "root", "localhost"));
            var directory = Path.of(arguments[1]);
            var settings = withOpenSshConfig(
                    new SshSettings(
                            List.of(directory.resolve("known")),
                            false,
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(1),
                            List.of(),
                            Optional.empty(),
                            Optional.empty()),
                    new SshSettings.OpenSshConfigLocation(directory, Optional.of(Path.of("/dev/null")), false));
            try (var transport =
                            new SshConnector(settings).connect("cp1", ssh.withSshClientType(SshClientType.OPENSSH));
                    var program = transport.start("exit 7", false)) {
                System.exit(
                        program.awaitTermination(Duration.ofSeconds(10))
                                        instanceof ProcessTermination.NormalExit(var code)
                                ? code
                                : 1);
            }
        }
    }

    @Test
    void authenticatesWithKerberosTicketOnly() throws Exception {
        LocalBinaries.require("krb5kdc", "kdb5_util", "kadmin.local", "kinit");
        int port = LocalPorts.freePort();
        Files.writeString(directory.resolve("krb5.conf"), """
            [libdefaults]
             default_realm = TEST
             dns_lookup_kdc = false
             dns_canonicalize_hostname = false
             udp_preference_limit = 1
            [realms]
             TEST = {
              kdc = 127.0.0.1:%d
             }
            [domain_realm]
             localhost = TEST
            """.formatted(port));
        Files.writeString(directory.resolve("kdc.conf"), """
            [realms]
             TEST = {
              kdc_listen = 127.0.0.1:%1$d
              kdc_tcp_listen = 127.0.0.1:%1$d
              database_name = %2$s/principal
              key_stash_file = %2$s/stash
             }
            """.formatted(port, directory));
        run("kdb5_util", "create", "-s", "-P", "master");
        run("kadmin.local", "-q", "addprinc -pw sesame root");
        run("kadmin.local", "-q", "addprinc -randkey host/localhost");
        run("kadmin.local", "-q", "ktadd -k " + directory + "/keytab host/localhost");
        var kdc = newProcessBuilder("krb5kdc", "-n").start();
        // Always use the installed server, because newer Debian releases package GSSAPI support separately.
        try (var sshd = TestSshd.start(directory.resolve("sshd"), TestSshd.INSTALLED)) {
            Files.writeString(directory.resolve("known"), sshd.knownHostsLine("[localhost]:" + sshd.port()));
            sshd.setWrapperCommand(
                    "env", "KRB5_CONFIG=" + directory + "/krb5.conf", "KRB5_KTNAME=" + directory + "/keytab");
            sshd.configure("GSSAPIAuthentication yes", "GSSAPIStrictAcceptorCheck no", "PubkeyAuthentication no");
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var login = new ArrayList<>(List.of(java, "-cp", System.getProperty("java.class.path")));
            login.addAll(List.of(Login.class.getName(), Integer.toString(sshd.port()), directory.toString()));

            assertThat(awaitExitStatus(
                            newProcessBuilder(login.toArray(String[]::new)).start()))
                    .isNotEqualTo(7);
            run("sh", "-c", "echo sesame | kinit root");
            assertThat(awaitExitStatus(
                            newProcessBuilder(login.toArray(String[]::new)).start()))
                    .isEqualTo(7);
        } finally {
            kdc.destroy();
        }
    }

    private ProcessBuilder newProcessBuilder(String... command) {
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("said").toFile());
        builder.environment().put("KRB5_CONFIG", directory + "/krb5.conf");
        builder.environment().put("KRB5_KDC_PROFILE", directory + "/kdc.conf");
        builder.environment().put("KRB5CCNAME", "FILE:" + directory + "/ticket");
        return builder;
    }

    private void run(String... command) throws IOException {
        assertThat(awaitExitStatus(newProcessBuilder(command).start()))
                .as(() -> String.join(" ", command) + ": " + readOutput())
                .isZero();
    }

    private static int awaitExitStatus(Process process) {
        return process.onExit().join().exitValue();
    }

    private String readOutput() {
        try {
            return Files.readString(directory.resolve("said"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
