package dev.runbook.engine.runtime.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests fact gathering with and without the facts of a plugin. */
class FactCollectorTest {
    private final List<Object> roundTrips = new CopyOnWriteArrayList<>();

    private record VisitedHosts(Set<String> names) implements PluginFacts {}

    private static final class Visitor implements FactGatherer {
        private final Set<String> visited = ConcurrentHashMap.newKeySet();

        @Override
        public void gatherFromHost(Node node, LoginFacts login) throws NodeUnreachableException {
            if (login.host().equals("hanging")) {
                throw new NodeUnreachableException("no answer within 30 s", "");
            }
            visited.add(login.host());
        }

        @Override
        public PluginFacts finish(Facts reached) {
            return new VisitedHosts(Set.copyOf(visited));
        }
    }

    @Test
    void queriesOnlyIdentityWithoutPlugins() {
        var facts = collect(List.of(), "web1").facts();

        assertThat(facts.of("web1").identity().user()).isEqualTo("root");
        assertThat(facts.find(VisitedHosts.class)).isEmpty();
        assertThat(roundTrips).containsExactly(List.of(new HostQuery.HostIdentityQuery()));
    }

    @Test
    void gathersPluginFactsFromEveryHostExceptController() {
        var facts = collect(List.of(new Visitor()), "web2", "localhost", "web1").facts();

        assertThat(facts.hosts().keySet()).containsExactly("web2", "localhost", "web1");
        assertThat(facts.find(VisitedHosts.class)).contains(new VisitedHosts(Set.of("web1", "web2")));
    }

    @Test
    void omitsHostThatStopsRespondingToPlugin() {
        var result = collect(List.of(new Visitor()), "hanging", "web1");

        assertThat(result.facts().hosts()).containsOnlyKeys("web1");
        assertThat(result.unreachable()).map(Problem::code).containsExactly(FactCollector.HOST_HANGS);
    }

    /** The host's clock shows 0, and the other times are those of the controller, in seconds. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "slow login,       -25,    0,    0",
        "slow response,      0,   25,    0",
        "host is ahead,   -625, -600,  600",
        "host is behind,   600,  601, -600",
    })
    void doesNotCountDelayAsClockSkew(String situation, long sent, long received, long skew) throws Exception {
        InstantSource time = () -> Instant.ofEpochSecond(roundTrips.isEmpty() ? sent : received);

        var login = FactCollector.collectLoginFacts(createNode("web1"), time.withZone(ZoneOffset.UTC));

        assertThat(login.clockSkew()).as(situation).hasSeconds(skew);
    }

    private FactCollector.Result collect(List<FactGatherer> gatherers, String... hosts) {
        var nodes = new LinkedHashMap<String, Node>();
        for (var host : hosts) {
            nodes.put(host, createNode(host));
        }
        return FactCollector.collectFacts(new NodeSet(nodes), Map.of(), Clock.systemUTC(), gatherers, _ -> {});
    }

    private Node createNode(String host) {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "name" -> host;
                    case "hasPersistentLockAndJournal" -> !host.equals("localhost");
                    case String _ -> {
                        roundTrips.add(arguments[0]);
                        yield List.of(new HostQueryResult.NodeIdentity("root", 0, host, Instant.EPOCH));
                    }
                });
    }
}
