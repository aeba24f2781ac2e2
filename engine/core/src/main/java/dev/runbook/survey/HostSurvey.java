package dev.runbook.survey;

import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.ManifestFolder;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.UnitFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.step.NeededFacts;
import dev.runbook.survey.start.StartSurvey;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the facts of one host, in a few round trips and one connection to its member. */
public final class HostSurvey {
    private static final String KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
    private static final String KUBEADM_MANIFESTS = "/etc/kubernetes/manifests";
    private static final Pattern STATIC_POD_PATH = Pattern.compile("(?m)^staticPodPath:\\s*[\"']?([^\"'\\s#]+)");
    static final List<String> PODS = List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");
    private static final List<String> UNITS = List.of(
            "etcd.service",
            "kubelet.service",
            "kube-apiserver.service",
            "kube-controller-manager.service",
            "kube-scheduler.service");
    /** In these, runs have folders and drop-ins of their own. */
    private static final List<String> CHANGED_FOLDERS = List.of(
            "/etc", "/etc/kubernetes", "/etc/systemd/system", "/etc/systemd/system/etcd.service.d", KUBEADM_MANIFESTS);

    private static final List<String> UNIT_PROPERTIES = List.of(
            "LoadState",
            "ActiveState",
            "SubState",
            "FragmentPath",
            "ExecStart",
            "Environment",
            "EnvironmentFiles",
            "DropInPaths",
            "User");
    private static final List<String> PLAIN_TOOLS = List.of(
            "sha256sum",
            "flock",
            "setsid",
            "timeout",
            "dd",
            "mv",
            "systemctl",
            "ctr",
            "crictl",
            "cri-dockerd",
            "docker",
            "podman");

    private final QueryingNode host;
    private final Clock clock;
    private final boolean memberExpected;

    /** @param memberExpected whether the inventory has the host among those of etcd */
    public HostSurvey(Node node, Clock clock, boolean memberExpected) {
        this.memberExpected = memberExpected;
        this.host = new QueryingNode(node);
        this.clock = clock;
    }

    /**
     * Surveys the host.
     *
     * @param needed what the plan depends on
     * @throws NodeUnreachable when the connection to the host is lost
     */
    public HostFacts survey(NeededFacts needed) throws NodeUnreachable {
        var before = clock.instant();
        // Queried alone, because the time of other queries would count as a difference of the clocks.
        host.query(List.of(new Query.WhoAmI()));
        // Duration's own division makes tables of large numbers first.
        var half = Duration.ofNanos(Duration.between(before, clock.instant()).toNanos() / 2);
        var identity = host.answer(new Query.WhoAmI(), Answer.Identity.class)
                .orElseThrow(
                        () -> new NodeUnreachable("it does not report the login's identity", "check its login shell"));
        var skew = Duration.between(before.plus(half), identity.clock());
        return switch (needed) {
            case LOGIN -> HostFacts.ofLogin(host.node().name(), identity, skew);
            case CONTROL_PLANE -> controlPlane(identity, skew);
        };
    }

    /** Whether the host answered who logs in there: then it is not down, whatever came of the other questions. */
    boolean hasAnswered() {
        return host.answer(new Query.WhoAmI()) instanceof Answer.Identity;
    }

    private HostFacts controlPlane(Answer.Identity identity, Duration skew) throws NodeUnreachable {
        host.query(first());
        var configured = manifestFolder();
        host.query(List.of(new Query.Place(configured)));
        var folder = host.place(configured);
        var problems = new ArrayList<Problem>();
        var manifests = new ManifestSurvey(host, folder, problems).survey();
        var units = units();
        var asked = new MemberSurvey(host, problems).survey(manifests, units, memberExpected);
        if (asked.isEmpty() && !runsApiServer(manifests, units)) {
            Distribution.on(host).ifPresent(problems::add);
        }
        StartSurvey.Found start;
        Optional<MemberFacts> member;
        try {
            start = StartSurvey.survey(host.node(), manifests, units, asked.map(MemberSurvey.Asked::configured));
        } finally {
            member = asked.map(MemberSurvey.Asked::answered);
        }
        var certificates = new CertificateSurvey(host, problems).survey(manifests.isPresent(), member);
        problems.addAll(host.problems());
        return new HostFacts(
                host.node().name(),
                identity,
                skew,
                tools(),
                manifests,
                units,
                host.answer(new Query.RunningContainers(), Answer.Containers.class)
                        .map(Answer.Containers::containers)
                        .orElse(List.of()),
                member,
                certificates,
                problems,
                Optional.of(start.needs()),
                Optional.empty(),
                start.encryption(),
                Optional.of(host.paths()),
                start.apiServer());
    }

    private static boolean runsApiServer(Optional<ManifestFolder> manifests, Map<String, UnitFacts> units) {
        return units.containsKey("kube-apiserver.service")
                || manifests
                        .flatMap(folder -> folder.manifest("kube-apiserver"))
                        .isPresent();
    }

    private static List<Query> first() {
        var queries = new ArrayList<Query>();
        PLAIN_TOOLS.forEach(tool -> queries.add(new Query.FindTool(tool, List.of())));
        etcdTools().forEach(queries::add);
        queries.add(QueryingNode.text(KUBELET_CONFIG));
        unitNames().forEach(unit -> queries.addAll(unitQueries(unit)));
        queries.addAll(ManifestSurvey.queries(KUBEADM_MANIFESTS));
        CHANGED_FOLDERS.forEach(folder -> queries.add(new Query.Place(folder)));
        queries.add(new Query.RunningContainers());
        return queries;
    }

    private static Stream<String> unitNames() {
        return Stream.concat(UNITS.stream(), ApiServerFacts.OTHER_STARTERS.stream());
    }

    private static Stream<Query.FindTool> etcdTools() {
        return Stream.of(
                new Query.FindTool("etcd", List.of("--version")),
                new Query.FindTool("etcdctl", List.of("version")),
                new Query.FindTool("etcdutl", List.of("version")));
    }

    private Map<String, Answer.Tool> tools() {
        var tools = new LinkedHashMap<>(host.toolsByPath());
        Stream.concat(PLAIN_TOOLS.stream().map(tool -> new Query.FindTool(tool, List.of())), etcdTools())
                .forEach(query ->
                        host.answer(query, Answer.Tool.class).ifPresent(tool -> tools.put(query.program(), tool)));
        return tools;
    }

    private String manifestFolder() {
        var configured = host.answer(QueryingNode.text(KUBELET_CONFIG), Answer.Text.class)
                .map(text -> STATIC_POD_PATH.matcher(text.text()))
                .filter(matcher -> matcher.find())
                .map(matcher -> matcher.group(1));
        var folder = configured.orElse(KUBEADM_MANIFESTS);
        return folder.endsWith("/") ? folder.substring(0, folder.length() - 1) : folder;
    }

    private Map<String, UnitFacts> units() throws NodeUnreachable {
        var units = new LinkedHashMap<String, UnitFacts>();
        for (var name : unitNames().toList()) {
            unit(host, name).ifPresent(unit -> units.put(name, unit));
        }
        return units;
    }

    static List<Query> unitQueries(String unit) {
        return List.of(new Query.UnitProperties(unit, UNIT_PROPERTIES), new Query.Stat(dropIns(unit)));
    }

    private static String dropIns(String unit) {
        return "/etc/systemd/system/" + unit + ".d";
    }

    /** A unit that {@link #unitQueries} queried, if it exists. */
    static Optional<UnitFacts> unit(QueryingNode host, String name) throws NodeUnreachable {
        var found = host.answer(new Query.UnitProperties(name, UNIT_PROPERTIES), Answer.Properties.class)
                .map(Answer.Properties::values)
                .filter(values -> "loaded".equals(values.get("LoadState")))
                .map(values -> new UnitFacts(
                        name, values, host.answer(new Query.Stat(dropIns(name))) instanceof Answer.PathInfo));
        return found.isEmpty() ? found : Optional.of(new EnvironmentFilePatterns(host).expand(found.get()));
    }
}
