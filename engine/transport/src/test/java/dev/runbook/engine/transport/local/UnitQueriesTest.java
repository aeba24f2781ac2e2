package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries about several units, on a host with a private /run and a fake systemctl. */
@Tag("root")
class UnitQueriesTest {
    /** Imitates {@code systemctl show --no-pager --property=Id,ExecStart -- UNIT...}. */
    private static final String SYSTEMCTL = """
        echo "$*" >>"$0.calls"
        shift 4
        for unit; do
            [ "$unit" = "$1" ] || echo
            case $unit in
                *@.service) exit 1 ;;
                script.service) printf 'Id=%s\\nExecStart=first\\n\\nSECOND=line\\n' "$unit" ;;
                *) printf 'Id=%s\\nExecStart=[a] *\\n' "$unit" ;;
            esac
        done
        """;

    @TempDir
    private Path directory;

    private String boot = "mkdir -p /run/systemd/system";

    @Test
    void showsSeveralUnitsWithOneProcess() throws Exception {
        assertThat(query("a.service", "b.service", "c.service"))
                .containsExactly(
                        describeUnit("a.service", "[a] *"),
                        describeUnit("b.service", "[a] *"),
                        describeUnit("c.service", "[a] *"));
        assertThat(directory.resolve("systemctl.calls")).content().hasLineCount(1);
    }

    @Test
    void doesNotTakePartOfValueWithEmptyLineForAnotherUnit() throws Exception {
        assertThat(query("script.service", "b.service"))
                .containsExactly(
                        describeUnit("script.service", "first\n\nSECOND=line"), describeUnit("b.service", "[a] *"));
    }

    @Test
    void showsOtherUnitsIfSystemdRejectsOne() throws Exception {
        var results = query("a.service", "template@.service");

        assertThat(results.getFirst()).isEqualTo(describeUnit("a.service", "[a] *"));
        assertThat(results.getLast()).isInstanceOf(HostQueryResult.QueryFailure.class);
    }

    @Test
    void findsNoUnitWithoutSystemd() throws Exception {
        boot = ":";

        assertThat(query("a.service", "b.service"))
                .containsExactly(new HostQueryResult.NotFoundResult(), new HostQueryResult.NotFoundResult());
    }

    private List<HostQueryResult> query(String... units) throws Exception {
        writeScript("systemctl", SYSTEMCTL);
        var enter = writeScript("enter", """
            mount -t tmpfs none /run
            %s
            while [ "$1" != -- ]; do shift; done
            shift
            exec "$@"
            """.formatted(boot));
        var become = new PrivilegeEscalation.SudoEscalation(
                "root", Optional.empty(), List.of("unshare", "--mount", enter.toString()));
        var settings = ShellSettings.forDirectory(directory + "/state", directory.toString());
        var queries = new ArrayList<HostQuery>();
        for (var unit : units) {
            queries.add(new HostQuery.SystemdUnitPropertiesQuery(unit, List.of("Id", "ExecStart")));
        }
        try (var node = new RemoteShellNode("a", "root", become, LocalTransport::new, settings)) {
            return node.query(queries, Duration.ofMinutes(1));
        }
    }

    private static HostQueryResult describeUnit(String unit, String command) {
        return new HostQueryResult.PropertyMap(Map.of("Id", unit, "ExecStart", command));
    }

    private Path writeScript(String name, String body) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), "#!/bin/sh -e\n" + body),
                PosixFilePermissions.fromString("rwx------"));
    }
}
