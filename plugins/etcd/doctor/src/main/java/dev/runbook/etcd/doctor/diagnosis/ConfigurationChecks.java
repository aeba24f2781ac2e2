package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.diagnosis.PeerComparison.Difference;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Explains the failures on a host by its configuration. A reference that does not resolve is the best explanation, and
 * a difference from the hosts that work is the second best. Healthy hosts differ too, so a difference alone is reported
 * only for the few settings that all hosts must share.
 *
 * @param causes all causes that were found. A host that has one is no reference for other hosts.
 */
record ConfigurationChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host, List<Cause> causes) {
    private static final int MAX_FAULTS = 3;
    private static final int MAX_DIFFERENCES = 5;

    /** The kinds of failures of an etcd member that a wrong setting can produce. */
    private static final Set<CauseKind> MEMBER_KINDS = EnumSet.of(
            CauseKind.NETWORK_PARTITION,
            CauseKind.CERTIFICATE_REJECTED,
            CauseKind.MEMBER_NOT_RESPONDING,
            CauseKind.NO_RESPONSE,
            CauseKind.MEMBER_VERSION,
            CauseKind.NOT_A_MEMBER);

    /** The kinds of failures to start whose immediate reason is known. */
    private static final Set<CauseKind> STARTUP_KINDS = EnumSet.of(
            CauseKind.MISSING_FILE,
            CauseKind.INVALID_CONFIGURATION,
            CauseKind.PORT_IN_USE,
            CauseKind.PERMISSION_DENIED);

    /** The kinds of causes with which a restart of etcd can lose data. */
    private static final Set<CauseKind> DATA_KINDS = EnumSet.of(
            CauseKind.DATA_FILES_DELETED,
            CauseKind.UNFINISHED_RUN,
            CauseKind.FORCE_NEW_CLUSTER,
            CauseKind.DATA_DIRECTORY_CHANGED,
            CauseKind.SPLIT_CLUSTER,
            CauseKind.CLUSTER_LACKS_WRITES);

    private static final Set<CauseKind> ADDRESS_CONSEQUENCES = EnumSet.of(
            CauseKind.PEER_URL_MISMATCH,
            CauseKind.COMPONENT_STOPPED,
            CauseKind.NETWORK_PARTITION,
            CauseKind.CERTIFICATE_REJECTED,
            CauseKind.MEMBER_NOT_RESPONDING,
            CauseKind.ENDPOINT_DOWN,
            CauseKind.INVENTORY_MISMATCH);

    /** If these settings differ, every host is ready, but rejects the tokens or cannot read the objects of the others. */
    private static final Set<String> SHARED_VALUES = Set.of("--etcd-prefix", "--service-cluster-ip-range");

    /** The flags whose files must have the same content on all hosts, for the same reason. */
    private static final Set<String> SHARED_FILES =
            Set.of("--encryption-provider-config", "--client-ca-file", "--root-ca-file", "--cluster-signing-cert-file");

    private static final Set<String> DATA_FLAGS = Set.of("--data-dir", "--wal-dir");

    private static final Pattern SANDBOX_FAILURE = Pattern.compile("(?i)(create|run) ?(pod)?sandbox");

    private static final Comparator<Cause> BY_SIGNIFICANCE =
            Comparator.comparing(Cause::isError).thenComparing(cause -> cause.kind() != CauseKind.MISSING_FILE);

    /** Returns the causes with better explanations where there are any, and with the faults that have no symptom yet. */
    static List<Cause> explain(ClusterView cluster, ShellCommandBuilder commands, List<Cause> causes) {
        var explained = causes;
        // The second loop compares each host with its healthy peers. Hosts with a new address, name or key pair are
        // found first, so that their settings are never recommended to another host.
        for (var host : cluster.reachableHosts()) {
            explained = new ConfigurationChecks(cluster, commands, host, explained).explainByIdentity();
        }
        for (var host : cluster.reachableHosts()) {
            explained = new ConfigurationChecks(cluster, commands, host, explained).explain();
        }
        return explained;
    }

    /** Replaces the failures that follow from a new address, a new name or foreign keys with that cause. */
    private List<Cause> explainByIdentity() {
        // These repairs restart components. A restart is unsafe while a run holds the lock of the host, and while
        // it is unclear which member has the right data.
        if (cluster.evidenceOf(host).lock().isPresent() || causes.stream().anyMatch(this::forbidsRestart)) {
            return causes;
        }
        var found = new ArrayList<Cause>();
        new AddressChecks(cluster, commands, host).findCause().ifPresent(found::add);
        new NodeNameChecks(cluster, commands, host).findCause().ifPresent(found::add);
        new ForeignCaChecks(cluster, host).findCause().ifPresent(found::add);
        new ServiceAccountKeyChecks(cluster, commands, host).findCause().ifPresent(found::add);
        var result = new ArrayList<>(causes);
        for (var origin : found) {
            result.removeIf(
                    cause -> origin.isError() && cause.hosts().equals(origin.hosts()) && followsFrom(cause, origin));
        }
        result.addAll(found);
        return result;
    }

    private boolean forbidsRestart(Cause cause) {
        return cause.isError()
                && DATA_KINDS.contains(cause.kind())
                && (cause.hosts().isEmpty() || cause.hosts().contains(host.host()));
    }

    private boolean followsFrom(Cause cause, Cause origin) {
        if (origin.kind() == CauseKind.ADDRESS_CHANGED) {
            return cause.kind() == CauseKind.UNKNOWN || ADDRESS_CONSEQUENCES.contains(cause.kind());
        }
        if (origin.kind() == CauseKind.FOREIGN_CA) {
            return cause.kind() == CauseKind.UNKNOWN || cause.kind() == CauseKind.CERTIFICATE_REJECTED;
        }
        if (origin.kind() == CauseKind.NODE_NAME) {
            // The kubelet starts the static pods again under the new name, while the old pods still hold the ports.
            return cause.kind() == CauseKind.UNKNOWN
                    || cause.kind() == CauseKind.PORT_IN_USE
                    || (cause.kind() == CauseKind.KUBELET_DOWN
                            && ComponentState.of(host, KUBELET).hasProcess());
        }
        return isSymptom(cause) && ServiceAccountKeyChecks.READERS.contains(cause.component());
    }

    private boolean hasCause(CauseKind kind) {
        return causes.stream()
                .anyMatch(cause -> cause.kind() == kind && cause.hosts().contains(host.host()));
    }

    private List<Cause> explain() {
        // A changed address makes many settings wrong. Reporting each setting would hide their common cause.
        if (hasCause(CauseKind.ADDRESS_CHANGED)) {
            return causes;
        }
        var result = new ArrayList<Cause>();
        var explained = causes.stream().filter(this::isExplainable).toList();
        for (var cause : causes) {
            if (!isExplainable(cause)) {
                result.add(cause);
                continue;
            }
            var group = listFailuresWithSameOrigin(cause, explained);
            if (cause.equals(Collections.max(group, BY_SIGNIFICANCE))) {
                result.add(explain(cause, group));
            }
        }
        // That cause already names the setting, and knows where the data is.
        boolean hasChangedDataDirectory = hasCause(CauseKind.DATA_DIRECTORY_CHANGED);
        // A run that holds the lock may be halfway through a change.
        if (!hasChangedDataDirectory && cluster.evidenceOf(host).lock().isEmpty()) {
            var fault = findUnreportedFault(explained);
            if (fault.isPresent()) {
                result.add(fault.get());
            } else if (explained.isEmpty()) {
                checkSharedSettings().ifPresent(result::add);
            }
        }
        return result;
    }

    private HostConfiguration configuration() {
        return cluster.configurationOf(host);
    }

    private boolean isExplainable(Cause cause) {
        return cause.hosts().equals(List.of(host.host()))
                && (cause.isError() || cause.kind() == CauseKind.MISSING_FILE)
                && (isSymptom(cause)
                        || MEMBER_KINDS.contains(cause.kind())
                        || STARTUP_KINDS.contains(cause.kind())
                        || cause.kind() == CauseKind.RUNTIME_DOWN
                        || cause.kind() == CauseKind.NOT_CONFIGURED);
    }

    /** Returns whether a cause only says that a component fails. */
    private static boolean isSymptom(Cause cause) {
        return cause.failure().flatMap(Cause.ComponentFailure::symptom).isPresent()
                || cause.kind() == CauseKind.CERTIFICATE_REJECTED;
    }

    /** Returns the component that fails. The default is the API server, which depends on all lower layers. */
    private String findComponent(Cause cause) {
        if (cause.kind() == CauseKind.RUNTIME_DOWN) {
            return HostConfiguration.RUNTIMES.stream()
                    .filter(configuration().settings()::containsKey)
                    .findFirst()
                    .orElse(KUBELET);
        }
        var fallback = MEMBER_KINDS.contains(cause.kind()) ? ETCD : API_SERVER;
        return cause.component().isEmpty() ? fallback : cause.component();
    }

    static boolean isNodeService(String component) {
        return component.equals(KUBELET) || HostConfiguration.RUNTIMES.contains(component);
    }

    /** Returns a component, followed by the components on the host that it depends on. */
    private List<String> listSuspects(String component) {
        if (HostConfiguration.RUNTIMES.contains(component)) {
            return List.of(component);
        }
        var dependencies = configuration().settings().keySet().stream()
                .filter(other -> isNodeService(other)
                        || (!component.equals(ETCD) && List.of(ETCD, API_SERVER).contains(other)));
        return Stream.concat(Stream.of(component), dependencies).distinct().toList();
    }

    private List<HostFacts> listWorkingPeers(String component) {
        return cluster.listWorkingHosts(component).stream()
                .filter(other -> !other.host().equals(host.host()))
                .filter(other -> cluster.configurationOf(other).settings().containsKey(component))
                .toList();
    }

    /** Returns the hosts to compare with. The fault of a host may be the reason why a component seems to work there. */
    private List<HostFacts> listReferences(String component) {
        return listWorkingPeers(component).stream()
                .filter(peer -> causes.stream()
                        .noneMatch(cause -> cause.isError() && cause.hosts().contains(peer.host())))
                .toList();
    }

    /** Returns whether a peer works with the same fault, which shows that the installation is merely unusual. */
    private boolean isTolerated(ConfigurationFault fault, List<HostFacts> peers) {
        // A peer whose pods are already running says nothing about whether new pods can start.
        var sandboxFailure = cluster.evidenceOf(host).logOf(KUBELET).findLastMessage(SANDBOX_FAILURE);
        boolean blocksPods = isNodeService(fault.component()) && sandboxFailure.isPresent();
        return !blocksPods
                && peers.stream()
                        .flatMap(peer -> cluster.configurationOf(peer).faults().stream())
                        .anyMatch(fault::isEquivalentTo);
    }

    /** Returns whether a fault is worth reporting without a failure that needs an explanation. */
    private boolean isConclusive(ConfigurationFault fault) {
        var peers = listWorkingPeers(fault.component());
        return switch (fault.certainty()) {
            case CERTAIN -> true;
            case LIKELY -> !peers.isEmpty() && !isTolerated(fault, peers);
            case POSSIBLE -> false;
        };
    }

    private boolean canExplain(ConfigurationFault fault, Cause cause, List<HostFacts> peers) {
        if (cause.file().isPresent()) {
            return cause.file().get().equals(fault.file());
        }
        if (fault.component().equals(findComponent(cause))
                && (fault.certainty() == Certainty.CERTAIN || isImplicated(fault))) {
            return true;
        }
        return !STARTUP_KINDS.contains(cause.kind())
                && !isTolerated(fault, peers)
                && (isSymptom(cause) || isConclusive(fault));
    }

    /** Returns whether the log of the component names the faulty flag, or the flag hides where the member's data is. */
    private boolean isImplicated(ConfigurationFault fault) {
        if (fault.component().equals(ETCD) && host.member().isEmpty() && DATA_FLAGS.contains(fault.setting())) {
            return true;
        }
        var log = new ComponentChecks(cluster, commands, host, fault.component()).listLoggedErrors();
        return fault.setting().startsWith("--") && log.stream().anyMatch(line -> line.contains(fault.setting() + " "));
    }

    /** One wrong file often stops several components. A failure without a known origin stands alone. */
    private List<Cause> listFailuresWithSameOrigin(Cause cause, List<Cause> failures) {
        var origin = findOrigin(cause);
        return origin.isEmpty()
                ? List.of(cause)
                : failures.stream()
                        .filter(other -> findOrigin(other).equals(origin))
                        .toList();
    }

    private Optional<String> findOrigin(Cause cause) {
        return findFaults(cause).stream().findFirst().map(ConfigurationFault::origin);
    }

    /** Returns the faults that can explain a failure, starting with the most likely one. */
    private List<ConfigurationFault> findFaults(Cause cause) {
        var component = findComponent(cause);
        var suspects = listSuspects(component);
        var peers = listWorkingPeers(component);
        return configuration().faults().stream()
                .filter(fault -> suspects.contains(fault.component()))
                .filter(fault -> canExplain(fault, cause, peers))
                .sorted(Comparator.comparing((ConfigurationFault fault) -> findModificationTime(fault.file()))
                        .reversed()
                        .thenComparing(ConfigurationFault::certainty))
                .toList();
    }

    /** Explains a failure that stands for a group of failures with the same explanation. */
    private Cause explain(Cause cause, List<Cause> group) {
        var component = findComponent(cause);
        var checks = new ComponentChecks(cluster, commands, host, component);
        var errors = checks.listLoggedErrors();
        var differences = findDifferences(listSuspects(component), listReferences(component), errors);
        var faults = findFaults(cause);
        if (!faults.isEmpty()) {
            var symptoms = group.stream()
                    .map(each -> "Symptom: " + each.describeSymptom() + ".")
                    .distinct()
                    .toList();
            var omitted = new ArrayList<>(checks.describeUnmetPaths(
                    faults.stream().map(ConfigurationFault::origin).toList()));
            // The log of a container does not say why the kubelet or the runtime fails to run it.
            if (!isNodeService(component) && isNodeService(faults.getFirst().component())) {
                omitted.addAll(checks.listLogQuotes());
            }
            var details = new ArrayList<>(cause.evidence());
            details.removeAll(omitted.stream().map(Cause::toEvidence).toList());
            return describeFaults(faults, differences, concat(symptoms, details), cause.isError());
        }
        if (differences.isEmpty()) {
            return cause;
        }
        var first = differences.getFirst();
        var evidence = describeDifferences(differences, first.file());
        boolean hasCommand =
                !isSymptom(cause) && !cause.steps().getFirst().commands().isEmpty();
        Optional<NextStep> repair = Optional.empty();
        if (cause.isError() && !hasCommand) {
            repair = findRepair(differences, difference -> isNamed(difference, errors), isSymptom(cause));
        }
        if (!isSymptom(cause) || !first.isMajority()) {
            return cause.withExplanation(cause.kind(), cause.summary(), concat(cause.evidence(), evidence))
                    .withRepair(repair);
        }
        var summary = cause.describeSymptom() + ", and " + first.name()
                + (first.component().equals(component) ? "" : " of " + first.component())
                + " differs from the hosts that work";
        var kind = Collections.min(List.of(cause.kind(), CauseKind.CONFIGURATION_DIFFERS));
        return cause.withExplanation(kind, summary, concat(evidence, cause.evidence()))
                .withComponent(component)
                .withRepair(repair.or(() -> Optional.of(buildAlignmentStep(List.of(first)))));
    }

    /** Repairs a difference if it is the only suspect, or the only one at all. */
    private Optional<NextStep> findRepair(
            List<Difference> differences, Predicate<Difference> isSuspect, boolean acceptsUnnamed) {
        var candidates = differences.stream()
                .filter(difference -> isSuspect.test(difference) || (acceptsUnnamed && differences.size() == 1))
                // An unknown flag of etcd may be a misspelling of the flag that another difference lacks.
                .filter(difference -> !difference.component().equals(ETCD) || differences.size() == 1)
                .toList();
        return candidates.size() == 1
                ? new RepairBuilder(cluster, commands, host).align(candidates.getFirst())
                : Optional.empty();
    }

    private static boolean isNamed(Difference difference, List<String> log) {
        var flag = Pattern.compile(
                "(?<![\\w-])--?" + Pattern.quote(difference.name().replaceFirst("^--", "")) + "(?![\\w-])");
        return log.stream().anyMatch(flag.asPredicate());
    }

    /** Returns the differences from the majority first, and among them those that the log names or that are newest. */
    private List<Difference> findDifferences(List<String> components, List<HostFacts> peers, List<String> log) {
        return components.stream()
                .flatMap(component ->
                        new PeerComparison(cluster, component, host, peers).findDifferences(_ -> true).stream())
                .sorted(Comparator.comparing(Difference::isMajority)
                        .thenComparing(difference -> isNamed(difference, log))
                        .thenComparing(difference -> findModificationTime(difference.file()))
                        .reversed())
                .toList();
    }

    /** Returns when a file was changed. A file that the host lacks counts as the latest change. */
    private Instant findModificationTime(String file) {
        return configuration().modified().getOrDefault(file, Instant.MAX);
    }

    /** Finds a fault that belongs to none of the failures on the host. */
    private Optional<Cause> findUnreportedFault(List<Cause> failures) {
        // The names of the components that fail, and the files that explain their failures.
        var reported = new HashSet<String>();
        failures.forEach(cause -> reported.add(findComponent(cause)));
        failures.forEach(cause -> findFaults(cause).forEach(fault -> reported.add(fault.origin())));
        var faults = configuration().faults().stream()
                .filter(this::isConclusive)
                .filter(fault -> !reported.contains(fault.origin()) && !reported.contains(fault.component()))
                .filter(fault -> ComponentState.of(host, fault.component()) != ComponentState.STOPPED)
                .filter(fault -> !isNodeService(fault.component()) || ComponentState.hasStaticPods(host))
                .sorted(Comparator.comparing(fault -> cluster.isWorking(host, fault.component())))
                .toList();
        return faults.stream().findFirst().map(ConfigurationFault::component).map(component -> {
            var differences = findDifferences(List.of(component), listReferences(component), List.of());
            boolean works = cluster.isWorking(host, component);
            var evidence = works
                    ? List.of(component + " is still running, so the fault may only show after a restart.")
                    : new ComponentChecks(cluster, commands, host, component).quoteLog();
            return describeFaults(faults, differences, evidence, !works);
        });
    }

    private static boolean mustBeShared(ComponentSetting setting) {
        return SHARED_VALUES.contains(setting.name())
                || setting.isContentOf(SHARED_FILES)
                || ServiceAccountKeyChecks.isKey(setting);
    }

    private Optional<Cause> checkSharedSettings() {
        var others = cluster.listOtherHosts(host);
        var differences = ControlPlaneComponent.KUBERNETES_COMPONENTS.stream()
                .filter(component -> !listWorkingPeers(component).isEmpty())
                .flatMap(component -> new PeerComparison(cluster, component, host, others)
                        .findDifferences(ConfigurationChecks::mustBeShared).stream())
                .filter(Difference::isMajority)
                .filter(difference -> !hasCause(CauseKind.SERVICE_ACCOUNT_KEYS)
                        || !ServiceAccountKeyChecks.isKey(difference.setting()))
                // The other components use a client CA only for their metrics.
                .filter(difference -> difference.component().equals(API_SERVER)
                        || !(difference.name().equals("--client-ca-file")
                                || difference.setting().isContentOf(List.of("--client-ca-file"))))
                .toList();
        return differences.stream().findFirst().map(first -> {
            var summary = first.name() + " of " + first.component()
                    + " differs from the other hosts, but must be the same on all hosts";
            var evidence = describeDifferences(differences, first.file());
            return Cause.onHost(
                            CauseKind.CONFIGURATION_DIFFERS, host, summary, evidence, buildAlignmentStep(differences))
                    .asWarning();
        });
    }

    private Cause describeFaults(
            List<ConfigurationFault> faults, List<Difference> differences, List<String> symptoms, boolean fails) {
        var first = faults.getFirst();
        var inFile = new ArrayList<>(differences);
        inFile.removeIf(difference -> !difference.file().equals(first.file()));
        // If other hosts work with the same settings, the file is at fault, and not the reference to the file.
        var suspects = inFile.stream().map(Difference::name);
        boolean isShared = worksOnPeer(first) && suspects.noneMatch(name -> name.startsWith("volume"));
        Optional<String> lostFile = isShared ? first.unusablePath() : Optional.empty();
        var file = lostFile.orElse(first.file());
        var remedy = lostFile.map(path -> "restore " + path + ", because other hosts work with the same setting")
                .orElse(first.remedy());
        var evidence = new ArrayList<>(describeDifferences(differences, file));
        faults.stream()
                .limit(MAX_FAULTS)
                .skip(1)
                .forEach(fault -> evidence.add("In " + fault.component() + ", " + fault.description() + "."));
        // No container was started from a rejected manifest, so any log is that of an earlier container.
        if (!first.setting().equals(ConfigurationFault.MANIFEST)) {
            evidence.addAll(symptoms);
        }
        var summary = first.component() + " is misconfigured: " + first.description();
        var step = buildStep(NextStep.fromHint(remedy).description(), first.component(), file);
        // The restart of a member that still works could cost the quorum.
        boolean canEdit = lostFile.isEmpty() && (fails || !first.component().equals(ETCD));
        var repair = new RepairBuilder(cluster, commands, host).unmask(first);
        if (repair.isEmpty() && canEdit) {
            repair = findRepair(inFile, difference -> difference.name().equals(first.setting()), true);
        }
        var cause = Cause.onHost(CauseKind.INVALID_CONFIGURATION, host, summary, evidence, step)
                .withComponent(first.component())
                .withRepair(repair);
        return fails ? cause : cause.asWarning();
    }

    private boolean worksOnPeer(ConfigurationFault fault) {
        var own = configuration().find(fault.component(), fault.setting());
        return listWorkingPeers(fault.component()).stream()
                .map(peer -> cluster.configurationOf(peer).find(fault.component(), fault.setting()))
                .anyMatch(theirs -> own.isPresent() && theirs.equals(own));
    }

    private List<String> describeDifferences(List<Difference> differences, String file) {
        var lines = new ArrayList<String>();
        differences.stream().limit(MAX_DIFFERENCES).forEach(difference -> lines.add(difference.describe()));
        if (differences.size() > MAX_DIFFERENCES) {
            lines.add("Differences that are not shown: " + (differences.size() - MAX_DIFFERENCES) + ".");
        }
        if (configuration().modified().containsKey(file)) {
            lines.add(file + " was changed at " + findModificationTime(file) + ".");
        }
        return lines;
    }

    private NextStep buildAlignmentStep(List<Difference> differences) {
        var difference = differences.getFirst();
        var files = differences.stream().map(Difference::file).distinct().toList();
        var readers = differences.stream().map(Difference::component).distinct().toList();
        var instruction = "Unless the difference is intended, make " + String.join(", ", files) + " agree with "
                + difference.peers().getFirst()
                + ". Keep the host's own names and addresses, and a copy of any key that you replace.";
        if (files.size() > 1 || readers.size() > 1) {
            return NextStep.createManualStep(instruction + " Then restart " + String.join(", ", readers) + ".");
        }
        return buildStep(instruction, difference.component(), difference.file());
    }

    private NextStep buildStep(String instruction, String component, String file) {
        if (host.manifest(component).map(FileFacts::path).equals(Optional.of(file))) {
            return NextStep.createManualStep(instruction + " The kubelet restarts the pod when " + file + " changes.");
        }
        var readers = new LinkedHashSet<>(List.of(component));
        configuration().faults().stream()
                .filter(fault -> fault.origin().equals(file))
                .forEach(fault -> readers.add(fault.component()));
        var restart = file.contains("/systemd/") ? " Then reload systemd, and restart " : " Then restart ";
        return NextStep.createManualStep(instruction + restart + String.join(", ", readers) + ".");
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
