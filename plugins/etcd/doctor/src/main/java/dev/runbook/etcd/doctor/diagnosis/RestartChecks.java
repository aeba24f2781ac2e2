package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredTlsFile;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Finds the faults that show at a later start, such as those that plans report as {@code cannot-restart}, and withholds advice that they defeat. */
record RestartChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The kinds of causes that make many startup prerequisites fail, and that have a better remedy. */
    private static final Set<CauseKind> DEEPER_KINDS = EnumSet.of(
            CauseKind.CLOCK_SKEW,
            CauseKind.CA_EXPIRY,
            CauseKind.ADDRESS_CHANGED,
            CauseKind.FOREIGN_CA,
            CauseKind.NETWORK_PARTITION);

    private record Fault(HostFacts host, StartupPrerequisite unmet) {
        StartupRequirement need() {
            return unmet.requirement();
        }

        boolean isRenewable() {
            return need() instanceof RequiredTlsFile file && file.renewal().isPresent();
        }
    }

    /** Returns whether {@link ComponentChecks} reports a requirement. */
    static boolean isFileOrImage(StartupRequirement need) {
        return need instanceof StartupRequirement.RequiredPath || need instanceof StartupRequirement.RequiredImage;
    }

    /** Returns the causes, with the faults that they do not explain yet. */
    List<Cause> review(List<Cause> causes) {
        List<Fault> faults = new ArrayList<>();
        for (HostFacts host : cluster.reachableHosts()) {
            host.listUnmetPrerequisites().forEach(unmet -> faults.add(new Fault(host, unmet)));
        }
        // A run that holds the lock may be halfway through a change of a unit or an image.
        faults.removeIf(
                fault -> isLocked(fault.host()) && fault.need().listFiles().isEmpty());
        faults.removeIf(fault -> fault.need() instanceof RequiredConnection connection && hasFaultyServer(connection));
        List<Cause> reviewed = new ArrayList<>();
        for (Cause cause : causes) {
            reviewed.add(withholdAdvice(cause, faults));
        }
        for (Fault fault : faults) {
            if (!isExplained(fault, causes)) {
                reviewed.add(describe(fault));
            }
        }
        for (HostFacts host : cluster.reachableHosts()) {
            reviewed.addAll(new BootChecks(cluster, commands, host).findCauses());
            reviewed.addAll(new IgnoredSettingChecks(cluster, host).findCauses());
        }
        new KubeadmPinChecks(cluster).findCause().ifPresent(reviewed::add);
        return reviewed;
    }

    private boolean isLocked(HostFacts host) {
        return cluster.evidenceOf(host).lock().isPresent();
    }

    private boolean hasFaultyServer(RequiredConnection connection) {
        return connection.serverHost().map(cluster.facts().hosts()::get).stream()
                .flatMap(server -> server.listUnmetPrerequisites().stream())
                .anyMatch(unmet -> unmet.requirement() instanceof RequiredTlsFile);
    }

    private boolean isExplained(Fault fault, List<Cause> causes) {
        if (fault.host().isCertificateExpired(fault.need())
                || fault.need() instanceof StartupRequirement.RequiredKmsPlugin
                || (isFileOrImage(fault.need()) && !isLocked(fault.host()))) {
            return true;
        }
        for (Cause cause : causes) {
            boolean isOnHost = cause.hosts().contains(fault.host().host());
            if (DEEPER_KINDS.contains(cause.kind())
                    && cause.isError()
                    && (isOnHost || cause.hosts().isEmpty() || fault.need() instanceof RequiredConnection)) {
                return true;
            }
            if (isOnHost
                    && (cause.kind() == CauseKind.INVALID_CONFIGURATION || cause.kind() == CauseKind.MISSING_FILE)
                    && cause.component().equals(fault.need().component())) {
                return true;
            }
        }
        return false;
    }

    private Cause describe(Fault fault) {
        String component = fault.need().component();
        boolean works = cluster.isWorking(fault.host(), component);
        String summary = component + (works ? " is running, but would fail to restart: it needs " : " needs ")
                + fault.need().describe() + ", but "
                + fault.unmet().unmetReason().orElseThrow();
        Cause cause = Cause.onHost(CauseKind.INVALID_CONFIGURATION, fault.host(), summary, List.of(), advise(fault))
                .withComponent(component);
        return works ? cause.asWarning() : cause;
    }

    private NextStep advise(Fault fault) {
        if (!fault.isRenewable()) {
            return NextStep.fromHint(fault.unmet().suggestRepair());
        }
        if (isLocked(fault.host())) {
            return NextStep.createManualStep(
                    "Put a correct certificate in place by hand. No runbook can start while a run holds the locks.");
        }
        return new NextStep(
                "Renew the certificates, which adds what they lack and needs the key of the CA.",
                List.of(commands.formatApply("renew-certificates")),
                "the control plane restarts, one host at a time; no data loss");
    }

    /** Replaces advice that starts a service by the repair without which that service cannot start. */
    private Cause withholdAdvice(Cause cause, List<Fault> faults) {
        List<Fault> obstacles =
                faults.stream().filter(fault -> defeats(fault, cause)).toList();
        if (obstacles.isEmpty()) {
            return cause;
        }
        List<String> files = obstacles.stream()
                .map(fault -> fault.need().describe() + " on " + fault.host().host())
                .toList();
        List<NextStep> steps = new ArrayList<>();
        steps.add(NextStep.createManualStep("First repair what the services need in order to start and to connect: "
                + String.join(", ", files) + ". Then run doctor again."));
        if (cause.kind() == CauseKind.UNFINISHED_RUN && !obstacles.stream().allMatch(this::hasDefeatedRun)) {
            String condition = "Do this if the run has caused that fault, or if the other hosts cannot wait.";
            cause.steps().forEach(step -> steps.add(step.withPrefix(condition)));
        }
        return cause.withSteps(steps);
    }

    private boolean defeats(Fault fault, Cause cause) {
        String component = fault.need().component();
        boolean isOnHost = cause.hosts().contains(fault.host().host());
        if (cause.kind() == CauseKind.UNFINISHED_RUN) {
            // A run without a plan has changed nothing, and a component that works is not waiting for a start.
            var lock = cluster.evidenceOf(fault.host()).lock();
            return isOnHost
                    && lock.isPresent()
                    && lock.get().runbook().isPresent()
                    && !cluster.isWorking(fault.host(), component);
        }
        if (cause.kind() == CauseKind.COMPONENT_STOPPED) {
            return isOnHost && cause.component().equals(component);
        }
        // The quorum may return once the running members can connect, and a restore would fail in the same way.
        return cause.kind() == CauseKind.QUORUM_LOST
                && fault.need() instanceof RequiredTlsFile
                && component.equals(ETCD)
                && fault.host().isComponentRunning(ETCD);
    }

    /** Returns whether the run has already tried to start a component whose fault is older than the run. */
    private boolean hasDefeatedRun(Fault fault) {
        if (ComponentState.of(fault.host(), fault.need().component()) == ComponentState.STOPPED) {
            return false;
        }
        var evidence = cluster.evidenceOf(fault.host());
        Instant locked = evidence.lock().orElseThrow().holder().since();
        return fault.need().listFiles().stream()
                .allMatch(file -> evidence.configuration()
                        .modified()
                        .getOrDefault(file, Instant.MAX)
                        .isBefore(locked));
    }
}
