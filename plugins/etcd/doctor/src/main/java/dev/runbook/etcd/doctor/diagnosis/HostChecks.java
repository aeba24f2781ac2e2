package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.HostQueryResult.FileSystemInfo;
import dev.runbook.api.model.MissingMount;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Severity;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.cluster.datadir.DefragTempFileCheck;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.Note;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.HostEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks the layers of a host that all its components depend on: the login, the disks, the clock and the runtime. */
record HostChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    /** The size of a WAL segment, which etcd must be able to allocate at any time (etcd: server/storage/wal). */
    private static final long WAL_SEGMENT_BYTES = 64_000_000;

    private static final long MIN_FREE_INODES = 10;

    /** The clock difference at which etcd logs a warning. */
    private static final Duration SKEW_WARNING = Duration.ofSeconds(1);

    /** The clock difference at which the pre-flight checks reject a run. */
    static final Duration SKEW_ERROR = Duration.ofSeconds(10);

    List<Cause> findCauses() {
        if (host.identity().uid() != 0) {
            var summary = "the host cannot be examined without root";
            var evidence = List.of("The login user is " + host.identity().user() + ".");
            var advice = "Set `ansible_become: true` for the host in the inventory, or log in as root.";
            return List.of(Cause.onHost(CauseKind.SSH_FAILED, host, summary, evidence, advice));
        }
        var causes = new ArrayList<>(checkDisks());
        checkClock().ifPresent(causes::add);
        hostEvidence().runtimeFailure().map(this::describeRuntimeFailure).ifPresent(causes::add);
        hostEvidence().strayManifests().forEach(stray -> causes.add(describeStrayManifest(stray)));
        host.problems().stream()
                .filter(problem -> problem.code().equals("bad-certificate"))
                .forEach(problem -> causes.add(Cause.fromProblem(CauseKind.MISSING_FILE, problem)));
        host.problems().stream()
                .filter(problem ->
                        problem.code().equals(SudoLogException.CODE) && problem.severity() == Severity.WARNING)
                .forEach(problem -> causes.add(describeSudoLog(host.host(), problem, commands)));
        return List.copyOf(causes);
    }

    static Cause describeSudoLog(String host, Problem problem, ShellCommandBuilder commands) {
        var lines = problem.summary().lines().toList();
        var cause = Cause.onHosts(
                CauseKind.SUDO_IO_LOG,
                List.of(host),
                lines.getFirst(),
                lines.subList(1, lines.size()),
                NextStep.createManualStep(
                        "Ask the administrator of the host whether sudo must record the streams of this login user."),
                new NextStep(
                        "Accept the log for one command, or set `runbook_allow: " + SudoLogException.CODE
                                + "` in the inventory for all commands.",
                        List.of(commands.formatSubcommand(
                                List.of("doctor"), List.of("-e", "allow=" + SudoLogException.CODE))),
                        "a log of the output receives private keys and Secrets"));
        return problem.isError() ? cause : cause.asWarning();
    }

    List<Note> listNotes() {
        var accepted = host.problems().stream()
                .filter(problem -> problem.code().equals(SudoLogException.CODE) && problem.severity() == Severity.NOTE)
                .map(problem -> "On " + host.host() + ", " + problem.summary() + ". You have accepted that.");
        var notes = new ArrayList<>(Note.of(Note.Kind.BACKGROUND, accepted.toList()));
        notes.addAll(Note.of(Note.Kind.ADVICE, new BootChecks(cluster, commands, host).listNotes()));
        return notes;
    }

    private HostEvidence hostEvidence() {
        return cluster.evidenceOf(host);
    }

    boolean hasUnusableDisk() {
        return checkDisks().stream().anyMatch(Cause::isError);
    }

    /** Returns whether the clock is so far off that the host may consider valid certificates invalid. */
    boolean hasWrongDate() {
        return computeClockSkew().abs().toHours() > 0;
    }

    /** Returns whether the kubelet may be running a component from a different file than the one that was examined. */
    boolean isOverriddenByStrayManifest(String component) {
        return hostEvidence().strayManifests().stream()
                .anyMatch(stray -> stray.component().equals(component) && !stray.identical());
    }

    /**
     * Returns whether a second file defines the component's pod. Even an identical copy can make the kubelet replace the
     * running pod (seen with Kubernetes 1.34.3).
     */
    boolean hasStrayManifest(String component) {
        return hostEvidence().strayManifests().stream()
                .anyMatch(stray -> stray.component().equals(component));
    }

    /** Adds a precaution to a step that starts the static pods, if the API server could then serve the wrong data. */
    NextStep addStaticPodPrecaution(NextStep step) {
        var data = cluster.dataStateOf(host);
        return host.manifest(ControlPlaneComponent.API_SERVER).isPresent()
                        && (data == ClusterView.MemberDataState.MISSING || data == ClusterView.MemberDataState.FOREIGN)
                ? step.withPrefix("First take the host out of the API load balancer. Its member lacks the cluster's"
                        + " data, so its API server could serve an empty or outdated cluster.")
                : step;
    }

    /** Reports the evidence that could not be collected, and client URLs that the other hosts cannot reach. */
    List<Cause> findIncompleteChecks() {
        return host.problems().stream()
                .filter(problem -> List.of(
                                "unreadable", CachingHostQueryClient.SYSTEMD_NOT_RESPONDING, "client-url-unreachable")
                        .contains(problem.code()))
                .map(problem -> Cause.fromProblem(CauseKind.UNKNOWN, problem.asWarning())
                        .withExplanation(
                                CauseKind.UNKNOWN, "a check could not be completed", List.of(problem.summary())))
                .toList();
    }

    private List<Cause> checkDisks() {
        return ClusterView.findMissingMount(host)
                .map(mount -> List.of(describeMissingMount(mount)))
                .orElseGet(() -> hostEvidence().fileSystems().stream()
                        .flatMap(disk -> checkDisk(disk).stream())
                        .toList());
    }

    private Cause describeMissingMount(MissingMount mount) {
        var step = ComponentState.of(host, ControlPlaneComponent.ETCD).hasProcess()
                ? NextStep.createManualStep(
                        "Do not mount the disk while etcd is running, because the disk would hide the files that etcd"
                                + " uses. Find out whether the disk or the current directory has the right data.")
                : commands.buildRepair(
                        "Mount the disk, then run doctor again.", host, List.of(mount.buildMountCommand()));
        var summary = "the disk of the data directory is not mounted";
        var evidence = List.of(mount.source() + " lists " + mount.mountPoint() + ", but nothing is mounted there.");
        return Cause.onHost(CauseKind.DISK_NOT_MOUNTED, host, summary, evidence, step);
    }

    private Optional<Cause> checkDisk(FileSystemInfo disk) {
        if (disk.readOnly()) {
            var summary = "the file system " + disk.mountPoint() + " is mounted read-only";
            var step = NextStep.createInspectionStep(
                    "Look for disk errors in the kernel log. Repair the file system before you remount it as writable.",
                    commands.formatPipeline(host, List.of("dmesg"), "tail -n 40"));
            return Optional.of(Cause.onHost(CauseKind.DISK_READ_ONLY, host, summary, quoteFatalMessage(), step));
        }
        if (disk.totalInodes() > 0 && disk.freeInodes() < MIN_FREE_INODES) {
            var figures = disk.freeInodes() + " of " + disk.totalInodes() + " inodes are free.";
            return Optional.of(describeFullDisk(disk, "has no free inodes", figures, List.of("--inodes")));
        }
        var figures = ByteSizeFormatter.format(disk.freeBytes()) + " of " + ByteSizeFormatter.format(disk.totalBytes())
                + " is free.";
        if (disk.freeBytes() < WAL_SEGMENT_BYTES) {
            return Optional.of(describeFullDisk(disk, "is full", figures, List.of("-a", "-h")));
        }
        return host.member()
                .filter(member -> disk.equals(hostEvidence().fileSystems().getFirst())
                        && disk.freeBytes() < member.data().databaseBytes())
                .map(_ -> describeFullDisk(
                                disk, "has no room to defragment or restore the database", figures, List.of("-a", "-h"))
                        .asWarning());
    }

    private Cause describeFullDisk(FileSystemInfo disk, String state, String figures, List<String> duOptions) {
        var unused = new TreeMap<>(cluster.storageOf(host).leftovers());
        unused.keySet().removeIf(path -> !findDiskOf(path).equals(Optional.of(disk)));
        var evidence = new ArrayList<>(List.of(figures));
        evidence.addAll(describeUnusedFiles(unused));
        host.member()
                .flatMap(member -> DefragTempFileCheck.checkForLeftoverTempFiles(host.host(), member.data()))
                .ifPresent(problem -> evidence.add(problem.summary()));
        evidence.addAll(quoteFatalMessage());
        var du = Stream.of(List.of("du", "-x"), duOptions, List.of(disk.mountPoint()));
        var search = NextStep.createInspectionStep(
                "Find what fills the disk, then delete it or grow the file system. Do not delete etcd's"
                        + " database or WAL files, or a directory that contains ONLY-COPY.",
                commands.formatPipeline(host, du.flatMap(List::stream).toList(), "sort -rh | head -n 20"));
        var summary = "the file system " + disk.mountPoint() + " " + state;
        return Cause.onHost(CauseKind.DISK_FULL, host, summary, evidence, search)
                .withRepair(buildCleanupStep(unused.keySet()));
    }

    private Optional<FileSystemInfo> findDiskOf(String path) {
        return hostEvidence().fileSystems().stream()
                .filter(disk -> disk.mountPoint().equals("/") || path.startsWith(disk.mountPoint() + "/"))
                .max(Comparator.comparingInt(disk -> disk.mountPoint().length()));
    }

    private static List<String> describeUnusedFiles(Map<String, Long> sizes) {
        var groups = new TreeMap<String, LongSummaryStatistics>();
        sizes.forEach((path, size) -> {
            var pattern =
                    path.replaceFirst("[^/.]*((?:\\.\\w+)?\\.broken)$", "*$1").replaceFirst("/tmp\\d+$", "/tmp*");
            groups.computeIfAbsent(pattern, _ -> new LongSummaryStatistics()).accept(size);
        });
        var lines = new ArrayList<String>();
        groups.forEach((pattern, files) ->
                lines.add("etcd never removes " + pattern + ": " + CountFormatter.format(files.getCount(), "file")
                        + " with " + ByteSizeFormatter.format(files.getSum()) + "."));
        return lines;
    }

    private Optional<NextStep> buildCleanupStep(Set<String> unused) {
        if (unused.isEmpty()) {
            return Optional.empty();
        }
        if (!cluster.hasQuorum()) {
            return Optional.of(NextStep.createManualStep(
                    "Move the files that etcd never removes to another disk. Keep them until etcd has quorum again."));
        }
        var find = new ArrayList<>(List.of("find"));
        unused.stream()
                .map(path -> path.substring(0, path.lastIndexOf('/')))
                .distinct()
                .forEach(find::add);
        // A recent temporary file may be a database that the member is receiving right now.
        find.addAll(List.of(
                "-maxdepth 1 -type f ( -name *.broken -o -name tmp[0-9]* -mmin +10 ) -print -delete".split(" ")));
        return Optional.of(NextStep.createHarmlessStep(
                "Delete the files that etcd never removes, then run doctor again. etcd does not read them.",
                commands.formatSequence(host.host(), List.of(find))));
    }

    private List<String> quoteFatalMessage() {
        var fatal = cluster.etcdLogOf(host).findFatalMessage();
        return fatal.map(message -> List.of("etcd log: " + message)).orElse(List.of());
    }

    /** Returns the offset from the median of all clocks, including the controller's, so that no clock is trusted. */
    private Duration computeClockSkew() {
        var offsets = new ArrayList<>(List.of(Duration.ZERO));
        cluster.reachableHosts()
                .forEach(other -> offsets.add(cluster.evidenceOf(other).clockOffset()));
        offsets.sort(Comparator.naturalOrder());
        var median = Stream.of(offsets.get(offsets.size() / 2), offsets.get((offsets.size() - 1) / 2))
                .min(Comparator.comparing(Duration::abs))
                .orElseThrow();
        return hostEvidence().clockOffset().minus(median);
    }

    private Optional<Cause> checkClock() {
        var skew = computeClockSkew();
        if (skew.abs().compareTo(SKEW_WARNING) <= 0) {
            return Optional.empty();
        }
        var direction = skew.isNegative() ? "behind" : "ahead of";
        var evidence = List.of("The clock is " + skew.abs().toSeconds() + " s " + direction + " the other clocks.");
        var advice =
                "Check the time synchronization, and correct the clock. Certificates and leases depend on the time.";
        var cause = Cause.onHost(CauseKind.CLOCK_SKEW, host, "the clock is wrong", evidence, advice);
        return Optional.of(skew.abs().compareTo(SKEW_ERROR) > 0 ? cause : cause.asWarning());
    }

    private Cause describeRuntimeFailure(HostEvidence.RuntimeFailure failure) {
        for (var problem : host.problems()) {
            if (problem.code().equals(ContainerRuntime.NO_CRICTL)) {
                return Cause.fromProblem(CauseKind.RUNTIME_DOWN, problem);
            }
        }
        var summary = "the container runtime is not responding";
        if (failure.unit().isEmpty()) {
            var advice = "Start the container runtime. No systemd unit of containerd, CRI-O or cri-dockerd was found.";
            return Cause.onHost(CauseKind.RUNTIME_DOWN, host, summary, List.of(failure.error()), advice);
        }
        var fatal = failure.log().findFatalMessage();
        var evidence = new ArrayList<>(
                List.of(ComponentChecks.describeUnit(failure.unit().get())));
        fatal.ifPresent(message -> evidence.add("runtime log: " + message));
        var restart = List.of("systemctl", "restart", failure.unit().get().unit());
        var step = fatal.isPresent()
                ? NextStep.createManualStep("Correct what the log of the runtime names, then start the runtime.")
                : commands.buildRepair("Restart the runtime. Running containers keep running.", host, List.of(restart));
        return Cause.onHost(CauseKind.RUNTIME_DOWN, host, summary, evidence, addStaticPodPrecaution(step));
    }

    private Cause describeStrayManifest(HostEvidence.StrayManifest stray) {
        var move = List.of("mv", "-b", stray.path(), stray.manifestPath().replaceFirst("[^/]+/[^/]+$", ""));
        var sequence = stray.identical() ? List.of(move) : List.of(move, ComponentChecks.RESTART_KUBELET);
        var advice = stray.identical()
                ? "Move the copy out of the manifest directory."
                : "Check that " + stray.manifestPath() + " is the right manifest, then move the other file away.";
        var step = new NextStep(
                advice + " Change one host at a time.",
                List.of(commands.formatSequence(host.host(), sequence)),
                stray.component() + " may restart on the host, no data loss");
        var summary = "two manifests define the " + stray.component() + " pod, and the kubelet may run either one";
        var evidence = stray.path() + (stray.identical() ? " is a copy of " : " differs from ") + stray.manifestPath();
        return Cause.onHost(CauseKind.STRAY_MANIFEST, host, summary, List.of(evidence + "."), step);
    }
}
