package dev.runbook.etcd.operations;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static dev.runbook.etcd.cluster.facts.FactEdits.editLiveStatus;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plans the shipped runbooks for clusters with various faults. Every runbook that a hint suggests must itself plan
 * successfully for the same cluster.
 */
class SuggestedRunbooksTest {
    /** Matches a suggested runbook, unless the hint says to run another command first. */
    private static final Pattern SUGGESTION =
            Pattern.compile("(?<!and then )`runbook apply ([a-z-]+)(?: -i INVENTORY)?(?: -e member=([^ `]+))?[^`]*");

    /** The fault to inject into the cluster. Most faults affect the last member. */
    enum State {
        HEALTHY,
        STOPPED,
        LOST_DATA,
        RESTORED_ALONE,
        LEARNER,
        NEVER_STARTED,
        NEVER_STARTED_LEARNER,
        HOST_DOWN,
        HOST_REMOVED_FROM_INVENTORY,
        NO_SPACE,
        CORRUPT
    }

    @TempDir
    private Path directory;

    private static ClusterFacts applyFault(State state, ClusterFacts facts, String host) {
        var id = facts.of(host).memberStatus().orElseThrow().memberId();
        return switch (state) {
            case HEALTHY -> facts;
            case STOPPED -> editHost(facts, host, FactEdits.withUnreachableMember());
            case LOST_DATA ->
                editHost(
                        editHost(facts, host, FactEdits.withUnreachableMember()),
                        host,
                        FactEdits.editData(FactEdits::asMissing));
            case RESTORED_ALONE ->
                editHost(
                        facts,
                        host,
                        editLiveStatus(answers -> FactEdits.copy(
                                answers,
                                Map.of(
                                        "clusterId",
                                        "c0ffee",
                                        "memberId",
                                        "8e9e05c52164694d",
                                        "leaderId",
                                        Optional.of("8e9e05c52164694d"),
                                        "members",
                                        List.of(new ClusterMember(
                                                "8e9e05c52164694d",
                                                "default",
                                                List.of("http://localhost:2380"),
                                                false))))));
            case LEARNER ->
                editAllHosts(
                        facts,
                        editMembers(peers -> peers.map(peer -> new ClusterMember(
                                peer.id(),
                                peer.name(),
                                peer.peerUrls(),
                                peer.id().equals(id)))));
            case NEVER_STARTED, NEVER_STARTED_LEARNER -> {
                var added = new ClusterMember(
                        "abc123", "", List.of("https://10.0.0.99:2380"), state != State.NEVER_STARTED);
                yield editAllHosts(facts, editMembers(peers -> Stream.concat(peers, Stream.of(added))));
            }
            case HOST_DOWN -> facts.withUnreachableHosts(Set.of(host));
            case HOST_REMOVED_FROM_INVENTORY -> {
                var hosts = new LinkedHashMap<>(facts.hosts());
                hosts.remove(host);
                var groups = new HashMap<>(facts.groups());
                groups.replaceAll(
                        (_, names) -> names.stream().filter(hosts::containsKey).toList());
                // The etcd lease of the API server on this host has expired.
                yield editAllHosts(
                        new ClusterFacts(hosts, groups),
                        editLiveStatus(answers -> FactEdits.copy(answers, Map.of("apiServers", List.of()))));
            }
            case NO_SPACE, CORRUPT ->
                editAllHosts(
                        facts,
                        editLiveStatus(answers -> FactEdits.copy(
                                answers, Map.of("alarms", List.of(state.name().replace("_", "") + " " + id)))));
        };
    }

    private static UnaryOperator<HostFacts> editMembers(UnaryOperator<Stream<ClusterMember>> edit) {
        return editLiveStatus(answers -> FactEdits.copy(
                answers,
                Map.of("members", edit.apply(answers.members().stream()).toList())));
    }

    @ParameterizedTest
    @EnumSource
    void suggestsOnlyRunbooksThatCanBePlanned(State state) throws IOException {
        var refused = new TreeSet<String>();
        int suggestions = 0;
        for (var healthy : List.of(
                editAllHosts(SampleFacts.external(), FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16")),
                SampleFacts.stacked())) {
            var hosts = healthy.groups().getOrDefault("etcd", List.of());
            var broken = applyFault(state, healthy, hosts.getLast());
            var facts = state == State.RESTORED_ALONE ? FactEdits.recordChoice(broken, hosts.getFirst()) : broken;
            var plans = new SamplePlans(directory, state == State.HOST_DOWN ? healthy : facts);
            var subject = facts.hosts().containsKey(hosts.getLast()) ? hosts.getLast() : hosts.getFirst();
            // Many problems suggest the same command.
            var suggestedPlans = new HashMap<List<String>, Planner.PlanningResult>();
            for (var runbook : List.of("backup", "maintain", "upgrade-etcd", "rejoin", "add-member", "remove-member")) {
                for (var problem : problems(plan(plans, facts, runbook, subject))) {
                    for (var suggestion :
                            SUGGESTION.matcher(problem.next()).results().toList()) {
                        suggestions++;
                        assertThat(suggestion.group().contains("--unreachable")).isEqualTo(state == State.HOST_DOWN);
                        var member = Optional.ofNullable(suggestion.group(2))
                                .filter(name -> !name.equals("HOST"))
                                .orElse(hosts.getLast());
                        var command = List.of(suggestion.group(1), member);
                        if (!suggestedPlans.containsKey(command)) {
                            suggestedPlans.put(command, plan(plans, facts, suggestion.group(1), member));
                        }
                        if (suggestedPlans.get(command) instanceof Planner.PlanningResult.RejectedPlan(var causes)) {
                            refused.add(subject + ": " + runbook + " reports " + problem.code() + " and suggests "
                                    + suggestion.group()
                                    + "`, which reports "
                                    + causes.stream()
                                            .filter(Problem::isError)
                                            .map(Problem::code)
                                            .distinct()
                                            .toList());
                        }
                    }
                }
            }
        }
        assertThat(refused).isEmpty();
        assertThat(suggestions).isPositive();
    }

    private static Planner.PlanningResult plan(SamplePlans plans, ClusterFacts facts, String runbook, String member)
            throws IOException {
        var values = switch (runbook) {
            case "backup" -> List.of("to=/backups/etcd.db");
            case "upgrade-etcd" -> List.of("version=3.5.30");
            case "make-room" -> List.of(plans.snapshotInput());
            case "maintain" -> List.<String>of();
            // The command compares the sides, and then passes this code to the run that is planned here.
            case "rejoin" -> List.of("member=" + member, "allow=old-writes-lost");
            default -> List.of("member=" + member);
        };
        return plans.planWithFacts(facts, runbook + ".yml", values.toArray(String[]::new));
    }

    private static List<Problem> problems(Planner.PlanningResult result) {
        return switch (result) {
            case Planner.PlanningResult.RejectedPlan(var problems) -> problems;
            case Planner.PlanningResult.SuccessfulPlan(var plan) -> plan.warnings();
        };
    }
}
