package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.ConnectionSubject;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that fact gathering distinguishes an unreachable host from a host that responds but is unusable. */
class HangingHostTest {
    private static Node fakeNode(InvocationHandler handler) {
        return (Node) Proxy.newProxyInstance(
                HangingHostTest.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (node, method, arguments) -> switch (method.getName()) {
                    case "name" -> "cp1";
                    case "hasPersistentLockAndJournal" -> true;
                    default -> handler.invoke(node, method, arguments);
                });
    }

    @Test
    void reportsHostThatStopsResponding() {
        var hangs = fakeNode((_, _, arguments) -> {
            if (List.of(new HostQuery.HostIdentityQuery()).equals(arguments[0])) {
                return List.of(new HostQueryResult.NodeIdentity("root", 0, "cp1", Instant.EPOCH));
            }
            throw new NodeUnreachableException("cp1: no answer within 30 s", "");
        });
        assertThat(collectProblemCodes(hangs)).containsExactly(FactCollector.HOST_HANGS);
    }

    @Test
    void reportsRejectedLogin() {
        var refused = new LoginRejectedException("cp1 does not let root in", "");
        assertThat(collectProblemCodes(fakeNode((_, _, _) -> {
                    throw refused;
                })))
                .containsExactly(FactCollector.LOGIN_REFUSED);
        assertThat(collectProblemCodes(fakeNode((_, _, _) -> {
                    throw refused.asJumpHostRejection();
                })))
                .containsExactly("unreachable");
    }

    @Test
    void marksOnlyFailedConnectionAsSignThatHostMayBeDown() {
        for (var failure : List.of(
                new ConnectionFailedException("no route to host", ""),
                new NodeUnreachableException("sudo requires a password", ""))) {
            var problem = collectProblems(fakeNode((_, _, _) -> {
                        throw failure;
                    }))
                    .getFirst();
            assertThat(problem.concerns(new ConnectionSubject()))
                    .isEqualTo(failure instanceof ConnectionFailedException);
        }
    }

    private static List<String> collectProblemCodes(Node host) {
        return collectProblems(host).stream().map(Problem::code).toList();
    }

    private static List<Problem> collectProblems(Node host) {
        var hosts = new LinkedHashMap<String, Node>(Map.of("cp1", host));
        return ClusterFactCollector.collectFacts(new NodeSet(hosts), Map.of(), Clock.systemUTC())
                .unreachable();
    }
}
