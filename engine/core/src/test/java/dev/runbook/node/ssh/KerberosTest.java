package dev.runbook.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.model.Connection;
import dev.runbook.model.Connection.Ssh.Client;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.shell.wire.ProgramEnd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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

/** A login with a ticket of a real Kerberos KDC and nothing else: what the system's {@code ssh} is there for. */
@Timeout(60)
@Tag("slow")
class KerberosTest {
    @TempDir
    private Path folder;

    /** A process of its own, because the ticket is found by the environment. */
    static final class Login {
        private Login() {}

        public static void main(String[] arguments) throws NodeUnreachable {
            var ssh = new Connection.Ssh(
                    "localhost",
                    Integer.parseInt(arguments[0]),
                    "root",
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    new Connection.Become.No(),
                    List.of("-o", "GSSAPIAuthentication=yes", "-p", arguments[0], "-l", "root", "localhost"));
            var folder = Path.of(arguments[1]);
            var settings = new SshSettings(
                            List.of(folder.resolve("known")),
                            false,
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(1),
                            List.of(),
                            Optional.empty())
                    .with(new SshSettings.OpenSsh(folder, Optional.of(Path.of("/dev/null")), false));
            try (var transport = new SshConnector(settings).connect("cp1", ssh.by(Client.OPENSSH));
                    var program = transport.start("exit 7", false)) {
                System.exit(program.ending(Duration.ofSeconds(10)) instanceof ProgramEnd.Exited(var code) ? code : 1);
            }
        }
    }

    @Test
    void aTicketIsEnough() throws Exception {
        LocalPrograms.require("krb5kdc", "kdb5_util", "kadmin.local", "kinit");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Files.writeString(folder.resolve("krb5.conf"), """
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
        Files.writeString(folder.resolve("kdc.conf"), """
            [realms]
             TEST = {
              kdc_listen = 127.0.0.1:%1$d
              kdc_tcp_listen = 127.0.0.1:%1$d
              database_name = %2$s/principal
              key_stash_file = %2$s/stash
             }
            """.formatted(port, folder));
        run("kdb5_util", "create", "-s", "-P", "master");
        run("kadmin.local", "-q", "addprinc -pw sesame root");
        run("kadmin.local", "-q", "addprinc -randkey host/localhost");
        run("kadmin.local", "-q", "ktadd -k " + folder + "/keytab host/localhost");
        var kdc = process("krb5kdc", "-n").start();
        // Always the installed server: newer Debian releases package GSSAPI support separately.
        try (var sshd = TestSshd.start(folder.resolve("sshd"), TestSshd.INSTALLED)) {
            Files.writeString(folder.resolve("known"), sshd.hostLine("[localhost]:" + sshd.port()));
            sshd.startUnder("env", "KRB5_CONFIG=" + folder + "/krb5.conf", "KRB5_KTNAME=" + folder + "/keytab");
            sshd.configure("GSSAPIAuthentication yes", "GSSAPIStrictAcceptorCheck no", "PubkeyAuthentication no");
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var login = new ArrayList<>(List.of(java, "-cp", System.getProperty("java.class.path")));
            login.addAll(List.of(Login.class.getName(), Integer.toString(sshd.port()), folder.toString()));

            assertThat(end(process(login.toArray(String[]::new)).start())).isNotEqualTo(7);
            run("sh", "-c", "echo sesame | kinit root");
            assertThat(end(process(login.toArray(String[]::new)).start())).isEqualTo(7);
        } finally {
            kdc.destroy();
        }
    }

    private ProcessBuilder process(String... command) {
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile());
        builder.environment().put("KRB5_CONFIG", folder + "/krb5.conf");
        builder.environment().put("KRB5_KDC_PROFILE", folder + "/kdc.conf");
        builder.environment().put("KRB5CCNAME", "FILE:" + folder + "/ticket");
        return builder;
    }

    private void run(String... command) throws IOException {
        assertThat(end(process(command).start()))
                .as(() -> String.join(" ", command) + ": " + said())
                .isZero();
    }

    private static int end(Process process) {
        return process.onExit().join().exitValue();
    }

    private String said() {
        try {
            return Files.readString(folder.resolve("said"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
