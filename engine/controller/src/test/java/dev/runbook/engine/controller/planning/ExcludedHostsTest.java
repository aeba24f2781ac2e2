package dev.runbook.engine.controller.planning;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ExcludedHostsTest {
    private static final Facts NO_FACTS = new Facts(new LinkedHashMap<>(), Map.of());

    private static List<Problem> confirmUnreachable(NodeUnreachableException failure) throws UsageException {
        var connector = new HostConnector() {
            @Override
            public NodeSet open(List<InventoryHost> hosts) {
                throw new AssertionError("this connector may ask about a host key");
            }

            @Override
            public HostConnector withKnownHostKeysOnly() {
                return _ -> new NodeSet(new LinkedHashMap<>(Map.of("cp3", createFailingNode(failure))));
            }
        };
        return ExcludedHosts.start(connector, List.of(InventoryHost.IMPLICIT_LOCALHOST))
                .confirmUnreachable(NO_FACTS, _ -> ProgressTracker.NONE);
    }

    private static RemoteShellNode createFailingNode(NodeUnreachableException failure) {
        return new RemoteShellNode(
                "cp3",
                "root",
                new NoPrivilegeEscalation(),
                () -> {
                    throw failure;
                },
                ShellSettings.defaults());
    }

    static Stream<NodeUnreachableException> listAnswers() {
        return Stream.of(
                new UnknownHostKeyException("unknown key", ""),
                new ChangedHostKeyException("changed key", ""),
                new LoginRejectedException("denied", ""),
                new ShellRefusedException("sudo failed", "", true));
    }

    @ParameterizedTest
    @MethodSource("listAnswers")
    void countsEveryAnswerOfHostAsResponse(NodeUnreachableException answer) throws UsageException {
        assertThat(confirmUnreachable(answer)).extracting(Problem::code).containsExactly("host-reachable");
    }

    @Test
    void explainsHowToExcludeHostWhoseAddressAnotherMachineHasTaken() throws UsageException {
        assertThat(confirmUnreachable(new ChangedHostKeyException("changed key", "")))
                .extracting(Problem::next)
                .singleElement()
                .asString()
                .contains("another machine has taken over its address", "`ansible_host`");
    }

    @Test
    void acceptsHostThatDoesNotAnswer() throws UsageException {
        assertThat(confirmUnreachable(new ConnectionFailedException("timed out", "")))
                .isEmpty();
        assertThat(confirmUnreachable(new LoginRejectedException("closed", "").asJumpHostRejection()))
                .isEmpty();
    }
}
