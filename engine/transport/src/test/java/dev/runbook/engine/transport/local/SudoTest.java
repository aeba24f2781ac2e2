package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.shell.PathPrependingTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting a shell through sudo, using scripts that imitate sudo. */
@Timeout(30)
class SudoTest {
    private static final String PARSE_ARGUMENTS = """
        #!/bin/sh
        while [ "$1" != -- ]; do
            case $1 in
                -p) prompt=$2; shift ;;
                -n) silent=yes ;;
                -u) shift ;;
                -g) flags="$flags$1 $2 "; shift ;;
                -H) flags="$flags$1 " ;;
            esac
            shift
        done
        shift
        """;
    private static final String PROMPT_FOR_PASSWORD = """
        [ -z "$silent" ] || { echo "sudo: a password is required" >&2; exit 1; }
        echo "We trust you have received the usual lecture." >&2
        for try in 1 2 3; do
            printf '%s' "$prompt" >&2
            IFS= read -r password
            [ "$password" != "open sesame" ] || exec "$@"
            echo "Sorry, try again." >&2
        done
        echo "sudo: 3 incorrect password attempts" >&2
        exit 1
        """;

    private List<String> command = List.of("sudo");
    private Duration startTimeout = ShellSettings.defaults().startTimeout();

    @TempDir
    private Path directory;

    private HostQueryResult queryIdentity(String sudo, String... password)
            throws NodeUnreachableException, IOException {
        return query(new HostQuery.HostIdentityQuery(), sudo, password);
    }

    private HostQueryResult query(HostQuery query, String sudo, String... password)
            throws NodeUnreachableException, IOException {
        var program = directory.resolve("sudo");
        Files.writeString(program, PARSE_ARGUMENTS + sudo);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        var become = new PrivilegeEscalation.SudoEscalation(
                "root", List.of(password).stream().findFirst().map(SensitiveString::new), command);
        var settings = new ShellSettings(directory + "/state", List.of(), startTimeout, Duration.ofSeconds(1));
        try (var node = new RemoteShellNode(
                "cp1", "sre", become, () -> new PathPrependingTransport(directory, new LocalTransport()), settings)) {
            return node.query(List.of(query), Duration.ofSeconds(20)).getFirst();
        }
    }

    private String rejectionMessage(String sudo, String... password) {
        var thrown = catchThrowableOfType(NodeUnreachableException.class, () -> queryIdentity(sudo, password));
        assertThat(thrown).isNotNull();
        assertThat(thrown.advice()).isNotEmpty();
        assertThat(thrown).hasMessageNotContaining("sesame");
        return String.valueOf(thrown.getMessage());
    }

    @Test
    void sendsPasswordWhenPrompted() throws Exception {
        assertThat(queryIdentity(PROMPT_FOR_PASSWORD, "open sesame")).isInstanceOf(HostQueryResult.NodeIdentity.class);
    }

    @Test
    void doesNotSendPasswordWithoutPrompt() throws Exception {
        assertThat(queryIdentity("exec \"$@\"", "open sesame")).isInstanceOf(HostQueryResult.NodeIdentity.class);
        assertThat(queryIdentity("exec \"$@\"")).isInstanceOf(HostQueryResult.NodeIdentity.class);
    }

    @Test
    void usesSudoCommandAndFlagsFromInventory() throws Exception {
        command = List.of("sudo", "-g", "wheel", "-H");
        var checked = "[ \"$flags\" = '-g wheel -H ' ] || exit 1\n";
        assertThat(queryIdentity(checked + "exec \"$@\"")).isInstanceOf(HostQueryResult.NodeIdentity.class);
        assertThat(queryIdentity(checked + PROMPT_FOR_PASSWORD, "open sesame"))
                .isInstanceOf(HostQueryResult.NodeIdentity.class);
    }

    @Test
    void reportsWrongPasswordWithoutRetrying() {
        assertThat(rejectionMessage(PROMPT_FOR_PASSWORD, "wrong sesame"))
                .isEqualTo("sudo rejected the password for sre on cp1");
    }

    @Test
    void reportsMissingPassword() {
        assertThat(rejectionMessage(PROMPT_FOR_PASSWORD))
                .isEqualTo("sudo requires a password for sre on cp1, but none was provided");
    }

    /** sudo-rs uses different messages and prints extra text before and after the prompt. */
    @Test
    void supportsRustImplementationOfSudo() throws Exception {
        var rust = """
            [ -z "$silent" ] || { echo "sudo: interactive authentication is required" >&2; exit 1; }
            printf '%s' "[sudo: $prompt] Password: " >&2
            IFS= read -r password
            [ "$password" != "open sesame" ] || exec "$@"
            echo "sudo: maximum 1 incorrect authentication attempts" >&2
            exit 1
            """;
        assertThat(queryIdentity(rust, "open sesame")).isInstanceOf(HostQueryResult.NodeIdentity.class);
        assertThat(rejectionMessage(rust)).isEqualTo("sudo requires a password for sre on cp1, but none was provided");
        assertThat(rejectionMessage(rust, "wrong sesame")).isEqualTo("sudo rejected the password for sre on cp1");
    }

    @Test
    void ignoresLoginLocaleWhenRunningSudo() {
        assertThat(rejectionMessage("""
            [ "$LC_ALL" = C ] || { echo 'sudo: Ein Passwort ist notwendig' >&2; exit 1; }
            """ + PROMPT_FOR_PASSWORD))
                .isEqualTo("sudo requires a password for sre on cp1, but none was provided");
    }

    @Test
    void reportsUserWithoutSudoPrivileges() {
        assertThat(rejectionMessage("echo 'sre is not in the sudoers file.' >&2; exit 1", "x"))
                .contains("cp1", "not in the sudoers file");
        assertThat(rejectionMessage("echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1"))
                .contains("must have a tty");
    }

    @Test
    void repeatsQueryWhoseShellSudoHasEnded() throws Exception {
        var tool = Files.writeString(directory.resolve("tool"), """
            #!/bin/sh
            if mkdir "$0.once"; then kill -KILL "$(cat "$0.pid")"; fi
            echo 1.0
            """);
        Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwxr-xr-x"));
        var query = new HostQuery.BinaryLookupQuery("tool", List.of("--version"));
        assertThat(query(query, "echo $$ >" + tool + ".pid; exec \"$@\"")).isInstanceOf(HostQueryResult.ToolInfo.class);
        assertThat(directory.resolve("tool.once")).exists();
    }

    @Test
    void timesOutWhenSudoHangs() {
        startTimeout = Duration.ofSeconds(3);
        assertThat(rejectionMessage("sleep 20", "x")).contains("no response within 3 s");
    }
}
