package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BootFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns of what works now, and would be missing after a reboot of the host. */
record BootChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    List<Cause> findCauses() {
        // A run may be halfway through a change, and an obsolete member should not return.
        if (cluster.evidenceOf(host).lock().isPresent() || cluster.answer().isObsolete(host.host())) {
            return List.of();
        }
        return Stream.of(checkMemory(), checkMounts(), checkUnits(), checkFiles(), checkSwap())
                .flatMap(Optional::stream)
                .map(Cause::asWarning)
                .toList();
    }

    /** Something may write the files in /run again at each boot, so they decide no verdict. */
    List<String> listNotes() {
        var files = listSubjects(BootFault.Type.FILE_IN_MEMORY).stream()
                .filter(path -> isRuntimeFile(path)
                        && !path.startsWith("/run/systemd/resolve/")
                        && !path.startsWith("/run/systemd/generator"))
                .toList();
        return files.isEmpty()
                ? List.of()
                : List.of(Cause.maskSecretsAndEscape(
                        "On " + host.host() + ", a reboot removes " + String.join(", ", files)
                                + ". The control plane starts as it runs now only if something writes that again."));
    }

    private static boolean isRuntimeFile(String path) {
        return path.matches("(/var)?/run/.*");
    }

    private List<String> listSubjects(BootFault.Type kind) {
        return cluster.evidence().services().stream(BootFault.class)
                .filter(fault -> fault.host().equals(host.host()) && fault.kind() == kind)
                .map(BootFault::subject)
                .toList();
    }

    private Optional<Cause> describe(String summary, List<String> evidence, NextStep step) {
        return Optional.of(Cause.onHost(CauseKind.FAILS_AFTER_REBOOT, host, summary, evidence, step))
                .filter(_ -> !evidence.isEmpty());
    }

    private Optional<Cause> checkMemory() {
        var evidence = host.member().stream()
                .flatMap(member -> DataDiskChecks.findMemoryWarnings(host.host(), member).stream())
                .map(warning -> warning.summary() + ".")
                .toList();
        var advice =
                "Take a backup. Then stop the member, move its data to a disk, and start it. Change one host at a time.";
        return evidence.isEmpty() || !cluster.etcdHostNames().contains(host.host())
                ? Optional.empty()
                : Optional.of(Cause.onHost(
                        CauseKind.DATA_IN_MEMORY, host, "the member keeps its data only in memory", evidence, advice));
    }

    private Optional<Cause> checkMounts() {
        return describe(
                "the disk of the data directory is not mounted at boot, so etcd would start without its data",
                listSubjects(BootFault.Type.DISK_NOT_MOUNTED).stream()
                        .map(path ->
                                path + " was mounted after the last boot, and neither /etc/fstab nor a unit mounts it.")
                        .toList(),
                NextStep.createManualStep("Add the file system to /etc/fstab, without the option noauto."));
    }

    private Optional<Cause> checkUnits() {
        var units = new ArrayList<>(listSubjects(BootFault.Type.UNIT_NOT_STARTED));
        // A member without a leader may have been disabled on purpose.
        if (!cluster.isWorking(host, ETCD) || !cluster.etcdHostNames().contains(host.host())) {
            ComponentState.findUnit(host, ETCD).ifPresent(unit -> units.remove(unit.unit()));
        }
        var enable =
                Stream.concat(Stream.of("systemctl", "enable"), units.stream()).toList();
        return describe(
                String.join(", ", units) + " would not start at boot",
                units.stream()
                        .map(unit -> unit + " is running, but is not enabled, and no enabled unit starts it.")
                        .toList(),
                commands.buildRepair(
                        "Enable the unit, which restarts nothing. Its file needs an [Install] section.",
                        host,
                        List.of(enable)));
    }

    private Optional<Cause> checkFiles() {
        return describe(
                "a reboot would remove files that the control plane needs",
                listSubjects(BootFault.Type.FILE_IN_MEMORY).stream()
                        .filter(path -> !isRuntimeFile(path))
                        .map(path -> path + " is on tmpfs or ramfs.")
                        .toList(),
                NextStep.createManualStep(
                        "Keep the files on a disk. If a service writes them at each boot, keep them below /run."));
    }

    private Optional<Cause> checkSwap() {
        var configuration = cluster.configurationOf(host);
        boolean toleratesSwap = configuration
                .find(KUBELET, "--fail-swap-on")
                .or(() -> configuration.find(KUBELET, "failSwapOn"))
                .filter(setting -> setting.value().matches("(?i)f|false|no|off|0"))
                .isPresent();
        // The files in that directory are not read, and can override every setting.
        if (toleratesSwap
                || !configuration.settings().containsKey(KUBELET)
                || configuration.find(KUBELET, "--config-dir").isPresent()) {
            return Optional.empty();
        }
        return describe(
                "the kubelet would not start after a reboot, because swap is enabled at boot",
                listSubjects(BootFault.Type.SWAP_ENABLED).stream()
                        .map(device ->
                                "/etc/fstab enables " + device + ", and the kubelet does not set failSwapOn to false.")
                        .toList(),
                NextStep.createManualStep("Remove the swap space from /etc/fstab."));
    }
}
