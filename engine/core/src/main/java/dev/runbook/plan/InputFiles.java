package dev.runbook.plan;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.load.Loaded;
import dev.runbook.load.Step;
import dev.runbook.load.bind.StepCall;
import dev.runbook.load.expression.Bound;
import dev.runbook.load.expression.Scope;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.Renewal;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepType;
import dev.runbook.step.WantedHost;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Files that steps name, known before any host is asked. */
public final class InputFiles {
    private InputFiles() {}

    /** Problems of those on this machine, each once; a step whose parameters depend on hosts or earlier steps is left to the plan. */
    public static List<Problem> problems(Loaded.Ok loaded, Snapshots snapshots, LocalFiles files) {
        return onEach(loaded, new Question<>() {
            @Override
            public <P extends Record> List<Problem> of(StepType<P> type, P parameters, String host) {
                return type.fileProblems(parameters, snapshots, files);
            }
        });
    }

    /** Copies of members' data on hosts that steps name, as {@code host:/folder}. */
    public static List<String> memberData(Loaded.Ok loaded) {
        return onEach(loaded, new Question<>() {
            @Override
            public <P extends Record> List<String> of(StepType<P> type, P parameters, String host) {
                return type.memberData(parameters);
            }
        });
    }

    /** What the first step asks for that renews certificates. */
    public static Optional<Renewal> renewal(Loaded.Ok loaded) {
        return onEach(loaded, new Question<Renewal>() {
                    @Override
                    public <P extends Record> List<Renewal> of(StepType<P> type, P parameters, String host) {
                        return type.renewal(parameters).stream().toList();
                    }
                })
                .stream()
                .findFirst();
    }

    /** Other folders of hosts that steps name, in the same form. */
    public static List<String> folders(Loaded.Ok loaded, ClusterFacts facts) {
        return onEach(loaded, new Question<>() {
            @Override
            public <P extends Record> List<String> of(StepType<P> type, P parameters, String host) {
                return Optional.ofNullable(facts.hosts().get(host))
                        .flatMap(found -> type.folder(parameters, found))
                        .map(path -> host + ":" + path)
                        .stream()
                        .toList();
            }
        });
    }

    /** Returns the probes that steps need before planning, by host. */
    public static Map<String, List<Probe>> probes(Loaded.Ok loaded, ClusterFacts facts) {
        var probes = onEach(loaded, new Question<Map.Entry<String, Probe>>() {
            @Override
            public <P extends Record> List<Map.Entry<String, Probe>> of(StepType<P> type, P parameters, String host) {
                return Optional.ofNullable(facts.hosts().get(host)).stream()
                        .flatMap(found -> type.probes(parameters, found).stream())
                        .map(probe -> Map.entry(host, probe))
                        .toList();
            }
        });
        return probes.stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    /** Returns whether a step needs the version of every kubelet. */
    public static boolean needsKubeletVersions(Loaded.Ok loaded) {
        return onEach(loaded, new Question<Boolean>() {
                    @Override
                    public <P extends Record> List<Boolean> of(StepType<P> type, P parameters, String host) {
                        return List.of(type.needsKubeletVersions(parameters));
                    }
                })
                .contains(true);
    }

    /** Hosts that are to get a control plane. */
    public static SequencedMap<String, WantedHost> wantedHosts(Loaded.Ok loaded) {
        var wanted = new LinkedHashMap<String, WantedHost>();
        forEach(loaded, (call, host, scope) -> wantedHost(call, scope).ifPresent(found -> wanted.put(host, found)));
        return wanted;
    }

    static <P extends Record> Optional<WantedHost> wantedHost(StepCall<P> call, Scope scope) {
        return call.bind(scope) instanceof Bound.Ok<P>(P parameters)
                ? call.type().wantedHost(parameters)
                : Optional.empty();
    }

    private interface Visitor {
        void visit(StepCall<?> call, String host, Scope scope);
    }

    /** What a step type says of its parameters. */
    private interface Question<T> {
        <P extends Record> List<T> of(StepType<P> type, P parameters, String host);
    }

    private static <T> List<T> onEach(Loaded.Ok loaded, Question<T> question) {
        Set<T> found = new LinkedHashSet<>();
        forEach(loaded, (call, _, scope) -> found.addAll(of(call, scope, question)));
        return List.copyOf(found);
    }

    private static void forEach(Loaded.Ok loaded, Visitor visitor) {
        for (var step : loaded.steps()) {
            for (var host : loaded.hostsOf(step)) {
                var scope = new Scope(host, loaded.inputs(), Map.of(), "");
                if (applies(step, scope)) {
                    visitor.visit(step.call(), host.name(), scope);
                }
            }
        }
    }

    private static boolean applies(Step step, Scope scope) {
        return step.when()
                .map(condition -> condition.holds(scope) instanceof Bound.Ok<Boolean>(Boolean holds) && holds)
                .orElse(true);
    }

    private static <P extends Record, T> List<T> of(StepCall<P> call, Scope scope, Question<T> question) {
        return call.bind(scope) instanceof Bound.Ok<P>(P parameters)
                ? question.of(call.type(), parameters, scope.host().name())
                : List.of();
    }
}
