package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.containers.KubeletSettingsQuery;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.handshake.ConnectionCheck;
import dev.runbook.etcd.cluster.kms.KmsPlugin;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Adds the startup prerequisites that depend on other hosts to those of {@link StartupFactCollector}: connections that
 * work, and settings that are not merely unusual.
 */
final class RestartFactCollector {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final String KUBELET = "kubelet";
    private static final Pattern FLAG = Pattern.compile("--[\\w-]+=.*");

    /** The addresses that a component binds, and the file without which the kubelet creates no pod. */
    private static final Set<String> INDISPENSABLE_SETTINGS = Set.of(
            "--listen-client-urls",
            "--listen-peer-urls",
            "--listen-metrics-urls",
            "--bind-address",
            "--resolv-conf",
            "resolvConf");

    private record Examined(RemoteShellNode node, HostConfiguration configuration, ConnectionCheck.HostEndpoints tls) {}

    private final Map<String, Examined> examined = new ConcurrentHashMap<>();

    /** Reads the configuration and the certificates of a host, and checks its units. Hosts may call in parallel. */
    HostFacts examineHost(Node node, HostFacts host) throws NodeUnreachableException {
        // A simulated host has neither private keys nor a complete configuration.
        if (!(node instanceof RemoteShellNode remote)
                || host.identity().uid() != 0
                || remote.hasUnacceptedOutputLog()
                || !ControlPlaneService.isAnyConfiguredOn(host)) {
            return host;
        }
        var configuration = HostConfiguration.collectForRestart(host, queries -> node.query(queries, DEADLINE));
        HostFacts checked = host.withMorePrerequisites(checkUnits(node, host, configuration))
                .withMorePrerequisites(KmsPlugin.checkAll(node, host));
        var tls = new ConnectionCheck.HostEndpoints(remote, checked, configuration);
        examined.put(host.host(), new Examined(remote, configuration, tls));
        return checked;
    }

    /** Checks the running units. The log of any other unit already says why that unit does not start. */
    private static List<StartupPrerequisite> checkUnits(Node node, HostFacts host, HostConfiguration configuration)
            throws NodeUnreachableException {
        List<StartupRequirement> needs = new ArrayList<>();
        for (String component : configuration.settings().keySet()) {
            Optional<String> unit = findUnit(host, component).filter(host::isUnitActive);
            if (unit.isEmpty()) {
                continue;
            }
            needs.add(new StartupRequirement.RequiredUnit(component, unit.get(), listFlags(configuration, component)));
            // A run restarts the kubelet without a reload.
            if (!unit.get().equals(ControlPlaneComponent.KUBELET_UNIT)) {
                needs.add(new StartupRequirement.RequiredUnitReload(component, unit.get()));
            }
        }
        Optional<String> user = ControlPlaneService.ETCD
                .findUnit(host)
                .map(host.units()::get)
                .flatMap(SystemdUnitFacts::findUser)
                .filter(_ -> host.memberStatus().isPresent());
        if (user.isPresent()) {
            MemberFacts member = host.member().orElseThrow();
            String component =
                    ControlPlaneService.ETCD.findUnit(host).orElseThrow().replaceFirst("\\.service$", "");
            for (String directory : List.of(member.data().path(), member.data().path() + "/member", member.walPath())) {
                needs.add(new StartupRequirement.RequiredPath(
                        component, StartupRequirement.RequiredFileType.FOLDER_OR_NOTHING, directory, user));
            }
        }
        return StartupFactCollector.checkOnHost(node, needs);
    }

    private static Optional<String> findUnit(HostFacts host, String component) {
        if (component.equals(ControlPlaneComponent.ETCD)) {
            return ControlPlaneService.ETCD.findUnit(host);
        }
        return host.manifest(component).isPresent()
                ? Optional.empty()
                : Optional.of(ControlPlaneComponent.unitName(component));
    }

    /** Returns nothing for etcd, whose flags are checked against a table and may come from its environment. */
    private static List<String> listFlags(HostConfiguration configuration, String component) {
        if (component.equals(ControlPlaneComponent.ETCD)) {
            return List.of();
        }
        return configuration.settings().getOrDefault(component, List.of()).stream()
                .filter(setting -> !setting.isSecret())
                .map(setting -> setting.name() + "=" + setting.value())
                .filter(FLAG.asMatchPredicate())
                .toList();
    }

    void addPrerequisites(Map<String, HostFacts> hosts, Set<String> memberHosts) {
        List<HostFacts> known = new ArrayList<>();
        List<ConnectionCheck.HostEndpoints> endpoints = new ArrayList<>();
        for (HostFacts host : hosts.values()) {
            if (examined.containsKey(host.host())) {
                known.add(host);
                endpoints.add(getExamined(host).tls());
            }
        }
        var connections = new ConnectionCheck(endpoints, memberHosts);
        for (HostFacts host : NodeSet.runInParallel(known, each -> check(each, known, connections))
                .values()) {
            hosts.put(host.host(), host);
        }
    }

    private Examined getExamined(HostFacts host) {
        return Optional.ofNullable(examined.get(host.host())).orElseThrow();
    }

    private HostFacts check(HostFacts host, List<HostFacts> all, ConnectionCheck connections) {
        try {
            HostFacts tested = host.withMorePrerequisites(
                    connections.testHost(getExamined(host).node()));
            HostFacts checked = tested.withMorePrerequisites(findInvalidSettings(tested, all));
            return checked.withMorePrerequisites(checkKubeletSettings(checked));
        } catch (NodeUnreachableException e) {
            var problems = new ArrayList<>(host.problems());
            problems.add(
                    Problem.onHost(host.host(), "unreadable", e.formatMessageWithoutHost(host.host()), e.advice()));
            return host.withProblems(problems);
        }
    }

    private List<StartupPrerequisite> checkKubeletSettings(HostFacts host) throws NodeUnreachableException {
        HostConfiguration configuration = getExamined(host).configuration();
        List<ComponentSetting> settings = configuration.settings().get(KUBELET);
        if (settings == null) {
            return List.of();
        }
        List<String> files = settings.stream()
                .filter(setting ->
                        setting.name().equals("--config") || setting.name().equals("--config-dir"))
                .map(ComponentSetting::value)
                .toList();
        var query = new KubeletSettingsQuery(files, listFlags(configuration, KUBELET));
        HostQueryResult result =
                getExamined(host).node().query(List.of(query), DEADLINE).getFirst();
        if (result instanceof HostQueryResult.NotFoundResult) {
            return List.of();
        }
        // If the query has failed, the settings count as untested. A fault that is known already is not reported twice.
        boolean isKnown = host.listUnmetPrerequisites().stream()
                .anyMatch(unmet -> unmet.requirement().component().equals(KUBELET));
        return List.of(new StartupPrerequisite(
                new StartupRequirement.RequiredKubeletSettings(KUBELET, files),
                !isKnown && result instanceof HostQueryResult.RequirementCheckResult(var reason)
                        ? reason
                        : Optional.empty()));
    }

    private List<StartupPrerequisite> findInvalidSettings(HostFacts host, List<HostFacts> all) {
        List<StartupPrerequisite> invalid = new ArrayList<>();
        for (ConfigurationFault fault : getExamined(host).configuration().faults()) {
            if (!isReported(fault, host) && preventsStart(fault, host, all)) {
                invalid.add(new StartupPrerequisite(
                        new StartupRequirement.RequiredSetting(fault.component(), fault.file(), fault.setting()),
                        Optional.of(fault.description())));
            }
        }
        return invalid;
    }

    /**
     * A missing or wrong file is also a fault of every setting that refers to it. A rejected certificate explains no
     * certain fault, which would otherwise stay hidden from a run that renews the certificate.
     */
    static boolean isReported(ConfigurationFault fault, HostFacts host) {
        for (StartupPrerequisite unmet : host.listUnmetPrerequisites()) {
            StartupRequirement need = unmet.requirement();
            boolean explains = need instanceof StartupRequirement.RequiredTlsFile
                    ? fault.certainty() != ConfigurationFault.Certainty.CERTAIN
                    : !(need instanceof StartupRequirement.RequiredConnection
                            || need instanceof StartupRequirement.RequiredKmsPlugin);
            if (explains && need.component().equals(fault.component())) {
                return true;
            }
        }
        return false;
    }

    boolean preventsStart(ConfigurationFault fault, HostFacts host, List<HostFacts> all) {
        boolean isMember = fault.component().equals(ControlPlaneService.ETCD.component());
        boolean isApiServer = fault.component().equals(ControlPlaneService.API_SERVER.component());
        boolean isRunning = host.isComponentRunning(fault.component());
        return switch (fault.certainty()) {
            // Any other component that is already down loses nothing, and must not delay a restore of etcd.
            case CERTAIN -> isMember || isRunning;
            case LIKELY ->
                isRunning
                        && (isFatalEvenIfUniform(fault, host, all)
                                || ((isMember || isApiServer) && isAbsentFromOtherHosts(fault, host, all)));
            case POSSIBLE -> false;
        };
    }

    /** Returns whether a fault that all hosts share is more likely a mistake than an unusual installation. */
    private static boolean isFatalEvenIfUniform(ConfigurationFault fault, HostFacts host, List<HostFacts> all) {
        if (fault.setting().equals("--initial-advertise-peer-urls")) {
            // Nobody connects to the peer URL of a single member.
            return all.stream().filter(each -> each.member().isPresent()).count() > 1;
        }
        if (fault.setting().equals("--advertise-client-urls")) {
            // A member that answers may listen only for the API server on its own host.
            return ApiServerFacts.of(host).isEmpty() || host.memberStatus().isEmpty();
        }
        return INDISPENSABLE_SETTINGS.contains(fault.setting());
    }

    /** Returns whether other hosts run the component without this fault. A setting on all hosts may be deliberate. */
    private boolean isAbsentFromOtherHosts(ConfigurationFault fault, HostFacts host, List<HostFacts> all) {
        boolean hasPeer = false;
        for (HostFacts other : all) {
            if (!other.host().equals(host.host()) && other.isComponentRunning(fault.component())) {
                if (getExamined(other).configuration().faults().stream().anyMatch(fault::isEquivalentTo)) {
                    return false;
                }
                hasPeer = true;
            }
        }
        return hasPeer;
    }
}
