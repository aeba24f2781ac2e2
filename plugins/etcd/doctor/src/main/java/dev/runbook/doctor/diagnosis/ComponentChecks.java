package dev.runbook.doctor.diagnosis;

import dev.runbook.api.facts.FileFacts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.controlplane.facts.ApiServerFacts;
import dev.runbook.controlplane.facts.HostFacts;
import dev.runbook.controlplane.model.KubeadmFiles;
import dev.runbook.doctor.evidence.ComponentLog;
import dev.runbook.doctor.evidence.ComponentState;
import dev.runbook.doctor.evidence.ServiceObservation.Symptom;
import dev.runbook.etcd.config.startup.EtcdFlags;
import dev.runbook.formats.text.SpellingSuggester;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.MemberDiagnostics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out why a component does not start, from its configuration, its files and the fatal message in its log. */
record ComponentChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host, String component) {
    /** Makes the kubelet read the manifests at once, and resets its restart back-off of up to five minutes. */
    static final List<String> RESTART_KUBELET = List.of("systemctl", "restart", ControlPlaneComponent.KUBELET_UNIT);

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
        return componentLog().findMostRelevantMessage().map(message -> component + " log: " + message).stream()
                .toList();
    }

    private Optional<Cause> checkComponentIsConfigured() {
        boolean expected = switch (component) {
            case ControlPlaneComponent.ETCD ->
                cluster.etcdHostNames().contains(host.host()) && !MemberDiagnostics.hasUnreadableMember(host);
            case ControlPlaneComponent.API_SERVER ->
                cluster.facts().hostsInGroup("kube_control_plane").contains(host.host())
                        && ApiServerFacts.of(host).isEmpty();
            default ->
                host.manifest(ControlPlaneComponent.API_SERVER).isPresent()
                        && (cluster.evidenceOf(host).movedManifests().containsKey(component)
                                || cluster.reachableHosts().stream()
                                        .anyMatch(other ->
                                                other.manifest(component).isPresent()));
        };
        if (!expected || componentState() != ComponentState.NOT_CONFIGURED) {
            return Optional.empty();
        }
        var summary = component + " has no manifest and no systemd unit";
        var moved = cluster.evidenceOf(host).movedManifests().get(component);
        if (moved == null) {
            return Optional.of(Cause.onHost(
                    CauseKind.NOT_CONFIGURED,
                    host,
                    summary,
                    List.of(),
                    NextStep.createInspectionStep(
                            "Find the manifest and move it back. If the host should not run " + component
                                    + ", correct the inventory.",
                            commands.formatOnHost(
                                    host, "find", "/etc", "/root", "/home", "/tmp", "-name", component + "*.yaml*"))));
        }
        var directory = host.manifests().orElseThrow().path();
        if (moved.startsWith(KubeadmFiles.MANIFESTS + "/")) {
            return Optional.of(Cause.onHost(
                    CauseKind.NOT_CONFIGURED,
                    host,
                    "the kubelet reads static pods from " + directory + ", but the manifests are in "
                            + KubeadmFiles.MANIFESTS,
                    List.of(moved + " exists."),
                    NextStep.createManualStep(
                            "Correct staticPodPath or --pod-manifest-path, and restart the kubelet.")));
        }
        return Optional.of(Cause.onHost(
                CauseKind.NOT_CONFIGURED,
                host,
                summary,
                List.of(moved + " is outside the manifest directory."),
                NextStep.createHarmlessStep(
                        "Check that the file is the current manifest, then move it back.",
                        commands.formatSequence(
                                host.host(), List.of(List.of("mv", moved, directory + "/"), RESTART_KUBELET)))));
    }

    private Optional<Cause> checkRequiredFiles() {
        var unmet = host.start().orElse(List.of()).stream()
                .filter(needed -> needed.requirement().component().equals(component))
                .flatMap(needed ->
                        needed.unmetReason().map(reason -> needed.requirement().describe() + ": " + reason).stream())
                .toList();
        if (unmet.isEmpty()) {
            return Optional.empty();
        }
        var step = NextStep.createManualStep(
                "Reinstall the package, pull the image, or restore the file with its owner and mode. The"
                        + " restore-pki runbook restores certificates and configuration from a backup.");
        boolean healthy =
                cluster.evidenceOf(host).logs().get(component) == null || component.equals(ComponentState.KUBELET);
        return Optional.of(
                componentState().hasProcess() && healthy
                        ? Cause.onHost(
                                        CauseKind.MISSING_FILE,
                                        host,
                                        component + " is running, but would fail to restart",
                                        unmet,
                                        step)
                                .asWarning()
                        : Cause.onHost(
                                CauseKind.MISSING_FILE,
                                host,
                                component + " lacks a file or an image that it needs",
                                unmet,
                                step));
    }

    private Optional<Cause> checkExitReason() {
        if (componentState().hasProcess()) {
            return Optional.empty();
        }
        return ComponentExitReason.of(componentLog()).flatMap(reason -> switch (reason) {
            case UNKNOWN_FLAG -> Optional.of(describeUnknownFlag());
            case INVALID_SETTING -> Optional.of(describeInvalidConfiguration("an invalid setting"));
            case PORT_IN_USE ->
                Optional.of(Cause.onHost(
                                CauseKind.PORT_IN_USE,
                                host,
                                component + " exited because another process uses its port",
                                quoteLog(),
                                NextStep.createInspectionStep(
                                        "Find the process that listens on the port, and stop that process.",
                                        commands.formatOnHost(host, "ss", "-ltnp")))
                        .withAlternative(buildStartStep("Once the port is free, start " + component + ".")));
            case PERMISSION_DENIED -> describeDeniedDataDirectory();
            // Disk problems are reported separately, so this cause applies only if the disk is writable again.
            case DISK_NOT_WRITABLE ->
                Optional.of(describeStoppedComponent(
                                component + " exited because its disk was not writable", quoteLog()))
                        .filter(_ -> !new HostChecks(cluster, commands, host).hasUnusableDisk());
            case UNUSABLE_CHECKPOINT ->
                Optional.of(Cause.onHost(
                        CauseKind.KUBELET_DOWN,
                        host,
                        component + " exits because it cannot use a checkpoint file",
                        quoteLog(),
                        NextStep.createManualStep(
                                "Drain the node, move the file that the log names to another directory, and restart "
                                        + component + ".")));
            case VERSION_TOO_OLD ->
                Optional.of(Cause.onHost(
                        CauseKind.MEMBER_VERSION,
                        host,
                        component + " is older than the version that wrote its data",
                        quoteLog(),
                        NextStep.createManualStep(
                                "Configure the version that the cluster last ran, then start " + component + ".")));
            case DAMAGED_DATA -> Optional.empty();
        });
    }

    private Cause describeUnknownFlag() {
        var flag = componentLog()
                .findFatalMessage()
                .map(REJECTED_FLAG::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1));
        var manifest = host.manifest(component)
                .filter(file -> flag.filter(name -> file.text().contains("--" + name + "="))
                        .isPresent());
        var intended = manifest.flatMap(file -> findIntendedFlag(flag.orElseThrow(), file));
        if (intended.isEmpty()) {
            return describeInvalidConfiguration("an unknown flag");
        }
        var path = manifest.orElseThrow().path();
        // The copy is edited outside the manifest directory, because the kubelet would load sed's temporary file.
        var copy = Path.of(path)
                .resolveSibling("../" + component + ".yaml.new")
                .normalize()
                .toString();
        var sequence = List.of(
                List.of("cp", "-p", path, copy),
                List.of("sed", "-i", "s/--" + flag.orElseThrow() + "=/--" + intended.get() + "=/", copy),
                List.of("mv", copy, path),
                RESTART_KUBELET);
        return Cause.onHost(
                CauseKind.INVALID_CONFIGURATION,
                host,
                component + " exits because " + path + " has an unknown flag",
                quoteLog(),
                NextStep.createHarmlessStep(
                        "Change --" + flag.orElseThrow() + " to --" + intended.get() + ".",
                        commands.formatSequence(host.host(), sequence)));
    }

    /** Finds the flag that a misspelled flag stands for, among etcd's flags and the flags used on the other hosts. */
    private Optional<String> findIntendedFlag(String misspelled, FileFacts manifest) {
        if (component.equals(ControlPlaneComponent.ETCD) && EtcdFlags.isKnown(misspelled)) {
            // The flag is valid in another etcd version, so it is not a misspelling of a similar flag.
            return Optional.empty();
        }
        var known = new TreeSet<>(component.equals(ControlPlaneComponent.ETCD) ? EtcdFlags.names() : Set.<String>of());
        cluster.reachableHosts().stream()
                .flatMap(other -> other.manifest(component).stream())
                .flatMap(file -> MANIFEST_FLAG.matcher(file.text()).results())
                .forEach(found -> known.add(found.group(1)));
        known.remove(misspelled);
        return SpellingSuggester.findMostSimilarName(misspelled, known)
                .filter(name -> !manifest.text().contains("--" + name + "="));
    }

    private Cause describeInvalidConfiguration(String defect) {
        return Cause.onHost(
                        CauseKind.INVALID_CONFIGURATION,
                        host,
                        component + " exits because its configuration has " + defect,
                        quoteLog(),
                        NextStep.createInspectionStep(
                                "Correct the setting that the log names.", formatShowConfiguration()))
                .withAlternative(buildStartStep("Once the setting is correct, start " + component + "."));
    }

    String formatShowConfiguration() {
        return host.manifest(component)
                .map(file -> commands.formatOnHost(host, "grep", "-Hn", "-e", "--", file.path()))
                .orElseGet(() -> commands.formatOnHost(
                        host,
                        "systemctl",
                        "cat",
                        findSystemdUnit().orElseThrow().unit()));
    }

    private Optional<Cause> describeDeniedDataDirectory() {
        var user = findSystemdUnit()
                .map(found -> found.properties().getOrDefault("User", ""))
                .filter(name -> name.matches("\\w[\\w.-]*"));
        var directory = host.member()
                .map(member -> member.data())
                .filter(data -> component.equals(ControlPlaneComponent.ETCD)
                        && componentLog().findFatalMessage().orElse("").contains(data.path()));
        if (user.isEmpty() || directory.isEmpty()) {
            return Optional.empty();
        }
        var path = directory.get().path();
        var sequence = List.of(
                List.of("chown", "-R", user.get() + ":", path),
                List.of("chmod", "-R", "u+rwX", path),
                buildStartCommand());
        return Optional.of(Cause.onHost(
                CauseKind.PERMISSION_DENIED,
                host,
                "etcd runs as the user " + user.get() + ", who cannot access the data directory",
                quoteLog(),
                NextStep.createHarmlessStep(
                        "Give the directory back to that user, and start etcd.",
                        commands.formatSequence(host.host(), sequence))));
    }

    private Optional<Cause> checkForStoppedComponent() {
        if (componentState() == ComponentState.STOPPED) {
            return findSystemdUnit()
                    .map(found -> describeStoppedComponent(component + " is stopped", List.of(describeUnit(found))));
        }
        return componentState() == ComponentState.FAILED
                        && componentLog().findFatalMessage().isEmpty()
                ? componentLog()
                        .findLastMessage(KILLED)
                        .map(message ->
                                describeStoppedComponent(component + " was killed by a signal", List.of(message)))
                : Optional.empty();
    }

    private Cause describeStoppedComponent(String summary, List<String> evidence) {
        boolean isKubelet = component.equals(ComponentState.KUBELET);
        var step = buildStartStep(
                component.equals(ControlPlaneComponent.ETCD)
                        ? "Start etcd, which continues with the data that it has."
                        : "Start " + component + ", unless it was stopped on purpose.");
        return Cause.onHost(
                isKubelet ? CauseKind.KUBELET_DOWN : CauseKind.COMPONENT_STOPPED,
                host,
                summary,
                evidence,
                isKubelet ? new HostChecks(cluster, commands, host).addStaticPodPrecaution(step) : step);
    }

    NextStep buildStartStep(String description) {
        return NextStep.createHarmlessStep(
                description, commands.formatSequence(host.host(), List.of(buildStartCommand())));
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
                    .logOf(ComponentState.KUBELET)
                    .findLastMessage(Pattern.compile("^E\\d{4} (?!.*(?:CrashLoopBackOff|mirror pod)).*" + component))
                    .ifPresent(message -> evidence.add(
                            message.contains(START_FAILURE) ? 0 : evidence.size(), "kubelet log: " + message));
            // Only the status of the pod says why a container was killed.
            cluster.evidence().services().stream(Symptom.class)
                    .filter(symptom -> symptom.host().equals(host.host())
                            && symptom.component().equals(component))
                    .forEach(symptom -> evidence.addAll(0, symptom.evidence()));
        }
        return Optional.of(describeSymptom(
                        "is not running", evidence.stream().distinct().toList())
                .withAlternative(buildStartStep("If the reason no longer applies, start " + component + " again.")));
    }

    /** Reports a denied request in the evidence. It remains a symptom, because a wrong kubeconfig may explain it. */
    Optional<Cause> findDeniedRequest(String symptom, List<String> evidence) {
        return evidence.stream()
                .flatMap(line -> DENIED_REQUEST.matcher(line).results())
                .findFirst()
                .map(denied -> Cause.onHost(
                                symptomKind(),
                                host,
                                component + " " + symptom + ", and the user " + denied.group(1)
                                        + " is not authorized to " + denied.group(2) + " " + denied.group(3),
                                evidence,
                                NextStep.createManualStep(
                                        component.equals(ComponentState.KUBELET)
                                                ? "Check that the hostname or --hostname-override matches the node"
                                                        + " name in the kubelet's client certificate."
                                                : "Restore the RBAC roles and bindings of that user. An API server"
                                                        + " restores the default ones when it starts, unless their"
                                                        + " autoupdate annotation is false. Since kubeadm 1.29,"
                                                        + " super-admin.conf on the first host works without a binding."))
                        .asSymptomOf(component, symptom));
    }

    private CauseKind symptomKind() {
        return component.equals(ComponentState.KUBELET) ? CauseKind.KUBELET_DOWN : CauseKind.UNKNOWN;
    }

    /** Reports a symptom, with the reason that an error in the evidence states. */
    Cause describeSymptom(String symptom, List<String> evidence) {
        var reason = ErrorChain.findReason(evidence);
        // A container that was never started has no log, or only that of an earlier container.
        boolean isUnstarted = host.manifest(component).isPresent()
                && !componentState().hasProcess()
                && (componentLog().lines().isEmpty()
                        || evidence.stream().anyMatch(line -> line.contains(START_FAILURE)));
        var logged = isUnstarted
                        && ComponentState.findUnit(host, ComponentState.KUBELET).isPresent()
                ? ComponentState.KUBELET
                : component;
        return Cause.onHost(
                        symptomKind(),
                        host,
                        component + " " + symptom
                                + reason.map(ErrorChain::toClause).orElse(", and the cause is unknown"),
                        evidence,
                        NextStep.createInspectionStep(
                                reason.isPresent()
                                        ? "Correct what the error names. The log of " + logged + " has the context."
                                        : "Read the log of " + logged + ".",
                                commands.formatShowLog(host, logged)))
                .asSymptomOf(component, symptom);
    }
}
