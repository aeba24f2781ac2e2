package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.shell.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A real OpenSSH server with its own keys that listens on a loopback port for the duration of a test. */
public final class TestSshd implements AutoCloseable {
    static final Path INSTALLED = Path.of("/usr/sbin/sshd");

    private final Path binary;
    private final Path directory;
    private final int port;
    private Process server;
    private boolean certified;
    private String extraConfig = "";
    private List<String> wrapperCommand = List.of();

    private TestSshd(Path binary, Path directory, int port) throws IOException {
        this.binary = binary;
        this.directory = directory;
        this.port = port;
        this.server = launch();
    }

    /** Starts the installed server, or the server from the Debian release specified by {@code -Dsshd.release}. */
    public static TestSshd start(Path directory) throws IOException {
        var release = System.getProperty("sshd.release");
        return start(directory, release == null ? INSTALLED : LocalBinaries.fromDebian("sshd", release));
    }

    static TestSshd start(Path directory, Path binary) throws IOException {
        assertThat(binary).as("sshd is installed").isExecutable();
        Files.createDirectories(Path.of("/run/sshd"));
        Files.createDirectories(directory);
        generateKey(directory.resolve("host"), "ed25519", "");
        generateKey(directory.resolve("id"), "ed25519", "");
        Files.copy(directory.resolve("id.pub"), directory.resolve("authorized_keys"));
        var sshd = new TestSshd(binary, directory, LocalPorts.freePort());
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine("[127.0.0.1]:" + sshd.port));
        return sshd;
    }

    private Process launch() throws IOException {
        Files.writeString(
                directory.resolve("config"),
                """
                ListenAddress 127.0.0.1
                Port %d
                HostKey %s
                AuthorizedKeysFile %s
                PidFile none
                StrictModes no
                PermitRootLogin yes
                """.formatted(port, directory.resolve("host"), directory.resolve("authorized_keys"))
                        + extraConfig
                        + "PasswordAuthentication no\nUsePAM no\n"
                        + (certified ? "HostCertificate " + directory.resolve("host-cert.pub") + "\n" : "")
                        // Isolate the test from the local user's shell startup files.
                        + "SetEnv HOME=" + directory + "\n");
        var command = new ArrayList<>(wrapperCommand);
        command.addAll(List.of(binary.toString(), "-D", "-e", "-f", directory + "/config"));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        TestWaits.waitUntil(() -> isListening(process));
        return process;
    }

    /** Reads the log, because a test connection could also be accepted by another process, and makes sshd fork. */
    private boolean isListening(Process process) {
        var alive = process.isAlive();
        var log = contentOf(directory.resolve("log").toFile());
        assertThat(alive).as("sshd is running; its log:%n%s", log).isTrue();
        return log.contains("Server listening on");
    }

    static void generateKey(Path path, String type, String passphrase, String... extraArguments) throws IOException {
        var command = new ArrayList<>(List.of(
                "ssh-keygen",
                "-q",
                "-t",
                type,
                "-N",
                passphrase,
                "-C",
                path.getFileName().toString(),
                "-f",
                path.toString()));
        // The default RSA size and the default 16 rounds for a passphrase take about a second each.
        command.addAll(List.of("-a", "1"));
        if (type.equals("rsa")) {
            command.addAll(List.of("-b", "2048"));
        }
        command.addAll(List.of(extraArguments));
        run(command.toArray(String[]::new));
    }

    static void run(String... command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + ": " + output);
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    /** Suspends all current sessions to simulate a network partition. */
    public void freezeSessions() throws IOException {
        for (var session : sessions()) {
            run("kill", "-STOP", Long.toString(session.pid()));
        }
    }

    private List<ProcessHandle> sessions() {
        return server.descendants()
                .filter(process -> process.info().command().orElse("").contains("sshd"))
                .toList();
    }

    /** Kills all current sessions to simulate a crash. The server keeps running. */
    public void killSessions() {
        sessions().forEach(ProcessHandle::destroyForcibly);
    }

    /** Stops the server, but not its sessions, which are returned. */
    List<ProcessHandle> stopListening() {
        var open = sessions();
        stopServer();
        return open;
    }

    void stop() {
        killSessions();
        stopServer();
    }

    private void stopServer() {
        server.destroyForcibly()
                .onExit()
                .orTimeout(5, java.util.concurrent.TimeUnit.SECONDS)
                .join();
        // A child that sshd has just forked still holds the listening socket.
        TestWaits.waitUntil(() -> LocalPorts.isFree(port));
    }

    void restart() throws IOException {
        server = launch();
    }

    void replaceHostKey(String type) throws IOException {
        stop();
        Files.delete(directory.resolve("host"));
        Files.delete(directory.resolve("host.pub"));
        generateKey(directory.resolve("host"), type, "");
        restart();
    }

    /** Restarts the server with additional configuration lines. */
    public void configure(String... lines) throws IOException {
        stop();
        extraConfig = String.join("\n", lines) + "\n";
        restart();
    }

    /** Sets a wrapper command that launches the server from the next start onward. */
    void setWrapperCommand(String... command) {
        wrapperCommand = List.of(command);
    }

    /**
     * Restarts the server so that root can log in with a password. The system's password and PAM files are unchanged,
     * because the replacement files are mounted only for the server.
     */
    void enablePasswordLogin(String authMethod, String password) throws IOException {
        var shadow = directory.resolve("shadow");
        var pam = directory.resolve("pam");
        Files.writeString(
                pam, "auth required pam_unix.so\naccount required pam_permit.so\nsession required pam_permit.so\n");
        var script = Files.writeString(directory.resolve("around"), """
            set -eu
            echo "root:$(echo '%s' | openssl passwd -6 -stdin):19000:0:99999:7:::" > %2$s
            mount --bind %2$s /etc/shadow
            mount --bind %3$s /etc/pam.d/sshd
            exec "$@"
            """.formatted(password, shadow, pam));
        wrapperCommand = List.of("unshare", "-m", "sh", script.toString());
        configure("UsePAM yes", authMethod + " yes");
    }

    /** Signs the host key for a principal and restarts the server so that it presents the certificate. */
    void certifyHostKey(Path caKey, String principal) throws IOException {
        stop();
        run("ssh-keygen", "-q", "-s", caKey.toString(), "-I", "test", "-h", "-n", principal, directory + "/host.pub");
        certified = true;
        restart();
    }

    String knownHostsLine(String name) throws IOException {
        return name + " " + Files.readString(directory.resolve("host.pub"));
    }

    void write(Path path, String text) throws IOException {
        Files.writeString(path, text);
    }

    int port() {
        return port;
    }

    String name() {
        return "[127.0.0.1]:" + port;
    }

    Path directory() {
        return directory;
    }

    Path knownHosts() {
        return directory.resolve("known_hosts");
    }

    public SshSettings settings() {
        return new SshSettings(
                List.of(knownHosts()),
                false,
                Duration.ofSeconds(15),
                // On a busy machine, a reply to a keep-alive request can take several seconds.
                Duration.ofSeconds(5),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    public HostConnectionConfig.SshConnection connection() {
        return connection(directory.resolve("id"), null);
    }

    HostConnectionConfig.SshConnection connection(Path key, @org.jspecify.annotations.Nullable String passphrase) {
        return new HostConnectionConfig.SshConnection(
                "127.0.0.1",
                port,
                "root",
                List.of(key),
                Optional.ofNullable(passphrase).map(SensitiveString::new),
                Optional.empty(),
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation());
    }

    HostConnectionConfig.SshConnection connectionThrough(HostConnectionConfig.SshConnection jump) {
        var direct = connection();
        return new HostConnectionConfig.SshConnection(
                direct.address(),
                direct.port(),
                direct.user(),
                direct.keys(),
                Optional.empty(),
                Optional.empty(),
                List.of(jump),
                direct.become());
    }

    @Override
    public void close() {
        stop();
    }
}
