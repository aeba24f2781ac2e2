package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredPath;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.doctor.evidence.ComponentLog;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out why a component does not start, from its configuration, its files and the fatal message in its log. */
record ComponentChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host, String component) {
    /** Makes the kubelet read the manifests at once, and resets its restart back-off of up to five minutes. */
    static final List<String> RESTART_KUBELET = List.of("systemctl", "restart", ControlPlaneComponent.KUBELET_UNIT);

    static final String CHECK_NODE_NAME =
            "Check that the hostname or --hostname-override matches the node name in the kubelet's client certificate.";

    /** What the kubelet logs if it cannot start a pod. The pod's own log is then that of an earlier container. */
    private static final String START_FAILURE = "Error syncing pod";

    private static final Pattern REJECTED_FLAG = Pattern.compile("(?:not defined|unknown flag): --?([a-z0-9-]+)");
    private static final Pattern MANIFEST_FLAG = Pattern.compile("- --([a-z0-9-]+)");
    private static final Pattern DENIED_REQUEST =
            Pattern.compile("User \\\\*\"([\\w:.@-]+)\\\\*\" cannot (\\w+) resource \\\\*\"([\\w/.-]+)");
    private static final Pattern KILLED = Pattern.compile("Main process exited, code=killed");
    private static final Pattern LOST_LEADERSHIP = Pattern.compile("[Ll]eaderelection lost");

    static String describeUnit(SystemdUnitFacts unit) {
        return unit.unit() + " is " + unit.properties().getOrDefault("ActiveState", "in an unknown state") + ".";
    }

    /** Returns the root cause that the evidence shows for a component that is down or would fail to restart. */
    Optional<Cause> findCause() {
        return checkComponentIsConfigured()
                .or(this::checkRequiredFiles)
                .or(this::checkExitReason)
                .or(this::checkForStoppedComponent)
                .map(cause -> cause.withComponent(component));
    }

    private ComponentState componentState() {
        return ComponentState.of(host, component);
    }

    private ComponentLog componentLog() {
        return cluster.evidenceOf(host).logOf(component).withoutStaleLines();
    }

    private Optional<SystemdUnitFacts> findSystemdUnit() {
        return ComponentState.findUnit(host, component);
    }

    List<String> quoteLog() {
        return componentLog().findMostRelevantMessage().map(this::quote).stream()
                .toList();
    }

    private String quote(String message) {
        return component + " log: " + message;
    }

    /** Returns the evidence of one of the component's symptoms. */
    List<String> describe(Symptom symptom) {
        var evidence = new ArrayList<>(symptom.evidence());
        symptom.loggedError().map(this::quote).ifPresent(evidence::add);
        return evidence;
    }

    private List<Symptom> listSymptoms() {
        return cluster.evidence().services().stream(Symptom.class)
                .filter(symptom -> symptom.host().equals(host.host())
                        && symptom.component().equals(component))
                .toList();
    }

    /** Returns every line with which evidence may quote the log of the component. */
    List<String> listLogQuotes() {
        return listLoggedErrors().stream().map(this::quote).toList();
    }

    /** Returns the component's own messages that may explain a failure. */
    List<String> listLoggedErrors() {
        var errors = new ArrayList<String>();
        componentLog().findMostRelevantMessage().ifPresent(errors::add);
        listSymptoms().forEach(symptom -> symptom.loggedError().ifPresent(errors::add));
        return errors;
    }

    /** Returns the evidence about those of the given paths that the component needs and lacks. */
    List<String> describeUnmetPaths(List<String> paths) {
        return describeUnmetRequirements(
                requirement -> requirement instanceof RequiredPath required && paths.contains(required.path()));
    }

    /** Returns the evidence that the component still runs although its unit is masked, removed or invalid. */
    List<String> describeUnloadedUnit() {
        return describeUnmetRequirements(requirement -> requirement instanceof StartupRequirement.RequiredUnit required
                && !host.units().containsKey(required.unit()));
    }

    private List<String> describeUnmetRequirements(Predicate<StartupRequirement> isSelected) {
        var lines = new ArrayList<String>();
        for (var needed : host.start().orElse(List.of())) {
            var requirement = needed.requirement();
            if (requirement.component().equals(component) && isSelected.test(requirement)) {
                needed.unmetReason().ifPresent(reason -> lines.add(requirement.describe() + ": " + reason));
            }
        }
        return lines;
    }

    private Optional<Cause> checkComponentIsConfigured() {
        var moved = cluster.evidenceOf(host).movedManifests().get(component);
        boolean existsElsewhere = cluster.reachableHosts().stream()
                .anyMatch(other -> other.manifest(component).isPresent());
        boolean expected = switch (component) {
            case ETCD -> cluster.etcdHostNames().contains(host.host()) && !MemberDiagnostics.hasUnreadableMember(host);
            case API_SERVER ->
                cluster.facts().hostsInGroup("kube_control_plane").contains(host.host())
                        && ApiServerFacts.of(host).isEmpty();
            default -> host.manifest(API_SERVER).isPresent() && (moved != null || existsElsewhere);
        };
        if (!expected || componentState() != ComponentState.NOT_CONFIGURED) {
            return Optional.empty();
        }
        var unloaded = describeUnloadedUnit();
        if (!unloaded.isEmpty()) {
            return Optional.of(Cause.onHost(
                    CauseKind.INVALID_CONFIGURATION,
                    host,
                    component + " is running, but cannot be examined or restarted, because its unit is not loaded",
                    unloaded,
                    "Do not stop " + component + ". Unmask the unit or restore its file, run `systemctl daemon-reload`,"
                            + " and run doctor again."));
        }
        var summary = component + " has no manifest and no systemd unit";

        if (moved == null) {
            var advice = "Restore the manifest. If the host should not run " + component + ", correct the inventory.";
            return Optional.of(Cause.onHost(CauseKind.NOT_CONFIGURED, host, summary, List.of(), advice));
        }
        var directory = host.manifests().orElseThrow().path();
        if (moved.startsWith(KubeadmFiles.MANIFESTS + "/")) {
            summary = "the kubelet reads static pods from " + directory + ", but the manifests are in "
                    + KubeadmFiles.MANIFESTS;
            var advice = "Correct staticPodPath or --pod-manifest-path, and restart the kubelet.";
            return Optional.of(
                    Cause.onHost(CauseKind.NOT_CONFIGURED, host, summary, List.of(moved + " exists."), advice));
        }
        var move = List.of(List.of("mv", moved, directory + "/"), RESTART_KUBELET);
        var step = commands.buildRepair("Check that the file is the current manifest, then move it back.", host, move);
        var evidence = List.of(moved + " is outside the manifest directory.");
        return Optional.of(Cause.onHost(CauseKind.NOT_CONFIGURED, host, summary, evidence, step));
    }

    private Optional<Cause> checkRequiredFiles() {
        var unmet = describeUnmetRequirements(RestartChecks::isFileOrImage);
        if (unmet.isEmpty()) {
            return Optional.empty();
        }
        var advice = "Reinstall the package, pull the image, or restore the file with its owner and mode. The"
                + " restore-pki runbook restores certificates and configuration from a backup.";
        boolean works = componentState().hasProcess()
                && (!cluster.evidenceOf(host).logs().containsKey(component) || component.equals(KUBELET));
        var state = works ? " is running, but would fail to restart" : " lacks a file or an image that it needs";
        var cause = Cause.onHost(CauseKind.MISSING_FILE, host, component + state, unmet, advice);
        return Optional.of(works ? cause.asWarning() : cause);
    }

    private Optional<Cause> checkExitReason() {
        if (componentState().hasProcess()) {
            return Optional.empty();
        }
        return ComponentExitReason.of(componentLog()).flatMap(reason -> switch (reason) {
            case UNKNOWN_FLAG -> describeMisspelledFlag().or(() -> describeInvalidConfiguration("an unknown flag"));
            case INVALID_SETTING -> describeInvalidConfiguration("an invalid setting");
            case PORT_IN_USE -> {
                var search = NextStep.createInspectionStep(
                        "Find the process that listens on the port, and stop that process.",
                        commands.formatOnHost(host, "ss", "-ltnp"));
                var start = buildStartStep("Once the port is free, start " + component + ".");
                yield describeExit(
                        CauseKind.PORT_IN_USE, "exited because another process uses its port", search, start);
            }
            case PERMISSION_DENIED ->
                host.member()
                        .map(member -> member.data().path())
                        .filter(path ->
                                component.equals(ETCD) && quoteLog().toString().contains(path))
                        .flatMap(_ -> describeDeniedDataDirectory(quoteLog()));
            // Disk problems are reported separately, so this cause applies only if the disk is writable again.
            case DISK_NOT_WRITABLE -> {
                if (new HostChecks(cluster, commands, host).hasUnusableDisk()) {
                    yield Optional.empty();
                }
                yield Optional.of(describeStoppedComponent("exited because its disk was not writable", quoteLog()));
            }
            case UNUSABLE_CHECKPOINT -> {
                var step = NextStep.createManualStep(
                        "Drain the node, move the file that the log names to another directory, and restart kubelet.");
                yield describeExit(CauseKind.KUBELET_DOWN, "exits because it cannot use a checkpoint file", step);
            }
            case VERSION_TOO_OLD -> {
                var step =
                        NextStep.createManualStep("Configure the version that the cluster last ran, then start etcd.");
                yield describeExit(CauseKind.MEMBER_VERSION, "is older than the version that wrote its data", step);
            }
            case DAMAGED_DATA -> Optional.empty();
        });
    }

    private Optional<Cause> describeExit(CauseKind kind, String reason, NextStep... steps) {
        return Optional.of(Cause.onHost(kind, host, component + " " + reason, quoteLog(), steps));
    }

    /** Finds the flag that a misspelled flag stands for, among etcd's flags and the flags used on the other hosts. */
    private Optional<Cause> describeMisspelledFlag() {
        var rejected = REJECTED_FLAG.matcher(quoteLog().toString());
        var flag = rejected.find() ? rejected.group(1) : "";
        var manifest = host.manifest(component).filter(file -> file.text().contains("--" + flag + "="));
        var known = new TreeSet<>(component.equals(ETCD) ? EtcdFlags.names() : Set.<String>of());
        // A flag that is valid in another etcd version is not a misspelling of a similar flag.
        if (manifest.isEmpty() || (component.equals(ETCD) && EtcdFlags.isKnown(flag))) {
            return Optional.empty();
        }
        cluster.reachableHosts().stream()
                .flatMap(other -> other.manifest(component).stream())
                .flatMap(file -> MANIFEST_FLAG.matcher(file.text()).results())
                .forEach(found -> known.add(found.group(1)));
        known.removeIf(name -> manifest.get().text().contains("--" + name + "="));
        var path = manifest.get().path();
        return SpellingSuggester.findMostSimilarName(flag, known).flatMap(intended -> {
            var edit = RepairBuilder.buildManifestEdit(path, "s/--" + flag + "=/--" + intended + "=/");
            var step = commands.buildRepair("Change --" + flag + " to --" + intended + ".", host, edit);
            return describeExit(
                    CauseKind.INVALID_CONFIGURATION, "exits because " + path + " has an unknown flag", step);
        });
    }

    private Optional<Cause> describeInvalidConfiguration(String defect) {
        // The log of etcd names the setting only in a field that is not quoted.
        var reasons = host.problems().stream()
                .filter(problem -> component.equals(ETCD) && problem.code().equals("member-config"))
                .map(Problem::summary)
                .toList();
        var edit = NextStep.createManualStep(
                reasons.isEmpty() ? "Correct the setting that the log names." : "Correct that setting.");
        var start = buildStartStep("Once the setting is correct, start " + component + ".");
        var evidence = Stream.concat(reasons.stream(), quoteLog().stream()).toList();
        return Optional.of(Cause.onHost(
                CauseKind.INVALID_CONFIGURATION,
                host,
                component + " exits because its configuration has " + defect,
                evidence,
                edit,
                start));
    }

    Optional<Cause> describeDeniedDataDirectory(List<String> evidence) {
        var user = findSystemdUnit().flatMap(SystemdUnitFacts::findUser).filter(name -> name.matches("\\w[\\w.-]*"));
        var path = host.member().orElseThrow().data().path();
        return user.map(name -> {
            var chown = List.of("chown", "-R", name + ":", path);
            var sequence = List.of(chown, List.of("chmod", "-R", "u+rwX", path), buildStartCommand());
            var step = DataDiskChecks.adviseOnLink(host, path)
                    .map(NextStep::fromHint)
                    .orElseGet(() -> commands.buildRepair(
                            "Give the directory back to that user, and start etcd.", host, sequence));
            var summary = "etcd runs as the user " + name + ", who cannot access the data directory";
            return Cause.onHost(CauseKind.PERMISSION_DENIED, host, summary, evidence, step);
        });
    }

    private Optional<Cause> checkForStoppedComponent() {
        if (componentState() == ComponentState.STOPPED) {
            return findSystemdUnit().map(unit -> describeStoppedComponent("is stopped", List.of(describeUnit(unit))));
        }
        var log = componentLog();
        var killed = log.findLastMessage(KILLED);
        if (killed.isEmpty()
                || componentState() != ComponentState.FAILED
                || log.findFatalMessage().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(describeStoppedComponent("was killed by a signal", List.of(killed.get())));
    }

    private Cause describeStoppedComponent(String state, List<String> evidence) {
        var condition = component.equals(ETCD)
                ? "which continues with the data that it has"
                : "unless it was stopped on purpose";
        var step = buildStartStep("Start " + component + ", " + condition + ".");
        var held = findSystemdUnit()
                .map(SystemdUnitFacts::unit)
                .filter(unit -> SystemdUnitManager.isHeldByEarlierRun(host, unit));
        if (held.isPresent()) {
            step = buildStepForHeldUnit(held.get());
        } else if (component.equals(KUBELET)) {
            step = new HostChecks(cluster, commands, host).addStaticPodPrecaution(step);
        }
        var kind = component.equals(KUBELET) ? CauseKind.KUBELET_DOWN : CauseKind.COMPONENT_STOPPED;
        return Cause.onHost(kind, host, component + " " + state, evidence, step);
    }

    /** systemctl would report success for such a unit, and would not start it. */
    private NextStep buildStepForHeldUnit(String unit) {
        if (cluster.hasQuorum() && HeldComponents.findMemberUnit(host).isPresent()) {
            return new NextStep(
                    "An earlier run keeps " + unit + " stopped until the member has rejoined.",
                    List.of(commands.formatApply("rejoin", "member=" + host.host())),
                    "no downtime; the old files are kept");
        }
        return commands.buildRepair(
                "An earlier run keeps " + unit
                        + " stopped. Start it only if no other cluster has replaced the data that it serves.",
                host,
                SystemdUnitManager.listReleaseCommands(host, unit));
    }

    NextStep buildStartStep(String description) {
        return commands.buildRepair(description, host, List.of(buildStartCommand()));
    }

    private List<String> buildStartCommand() {
        // Without quorum, a blocking systemctl start would wait for other members that only later commands may start.
        return findSystemdUnit()
                .map(found -> cluster.hasQuorum()
                        ? List.of("systemctl", "start", found.unit())
                        : List.of("systemctl", "start", "--no-block", found.unit()))
                .orElse(RESTART_KUBELET);
    }

    /**
     * Returns whether the component exited after losing its leader election lease and another instance can take over.
     * Any API server outage causes such an exit.
     */
    boolean hasLostLeadershipToOtherHost() {
        return componentLog().findLastMessage(LOST_LEADERSHIP).isPresent()
                && cluster.reachableHosts().stream()
                        .anyMatch(other -> ComponentState.of(other, component).hasProcess());
    }

    /** Reports a component that is not running, if no cause was identified. */
    Optional<Cause> describeUnexplainedFailure() {
        if (componentState() != ComponentState.FAILED) {
            return Optional.empty();
        }
        var evidence = new ArrayList<>(quoteLog());
        if (findSystemdUnit().isEmpty() && componentLog().findFatalMessage().isEmpty()) {
            cluster.evidenceOf(host)
                    .logOf(KUBELET)
                    .findLastMessage(Pattern.compile("^E\\d{4} (?!.*(?:CrashLoopBackOff|mirror pod)).*" + component))
                    .ifPresent(message -> evidence.add(
                            message.contains(START_FAILURE) ? 0 : evidence.size(), "kubelet log: " + message));
            // Only the status of the pod says why a container was killed.
            listSymptoms().forEach(symptom -> evidence.addAll(0, describe(symptom)));
        }
        return Optional.of(
                describeSymptom("is not running", evidence.stream().distinct().toList()));
    }

    /** Reports a symptom, with the reason that an error in the evidence states. */
    Cause describeSymptom(String symptom, List<String> evidence) {
        boolean isKubelet = component.equals(KUBELET);
        var denial = evidence.stream()
                .flatMap(line -> DENIED_REQUEST.matcher(line).results())
                .map(found -> ", and the user " + found.group(1) + " is not authorized to " + found.group(2) + " "
                        + found.group(3))
                .findFirst();
        var reason = denial.or(() -> ErrorChain.findReason(evidence).map(ErrorChain::toClause));
        var advice = denial.map(_ -> isKubelet ? CHECK_NODE_NAME : ObjectChecks.RESTORE_RBAC)
                .orElse("Correct what the error names.");
        // A running kubelet fails mostly because of other components, so their causes come first.
        var kind = isKubelet && !componentState().hasProcess() ? CauseKind.KUBELET_DOWN : CauseKind.UNKNOWN;
        var summary = component + " " + symptom + reason.orElse(", and the cause is unknown");
        var step = reason.isPresent() ? NextStep.createManualStep(advice) : buildLogStep(evidence);
        var cause = Cause.onHost(kind, host, summary, evidence, step).asSymptomOf(component, symptom);
        var start = buildStartStep("If the reason no longer applies, start " + component + " again.");
        return componentState().hasProcess() ? cause : cause.withAlternative(start);
    }

    private NextStep buildLogStep(List<String> evidence) {
        // A container that was never started has no log, or only that of an earlier container.
        boolean isUnstarted = host.manifest(component).isPresent()
                && !componentState().hasProcess()
                && ComponentState.findUnit(host, KUBELET).isPresent()
                && (componentLog().lines().isEmpty() || evidence.toString().contains(START_FAILURE));
        var logged = isUnstarted ? KUBELET : component;
        return NextStep.createInspectionStep("Read the log of " + logged + ".", commands.formatShowLog(host, logged));
    }
}
