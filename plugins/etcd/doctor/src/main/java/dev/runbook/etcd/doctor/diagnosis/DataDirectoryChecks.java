package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.doctor.evidence.DataSearch;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reports a member whose data exists, but not in the directory that the member is configured to use. */
record DataDirectoryChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    /** Matches the paths that are safe in a sed expression. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/.-]+");

    static final NextStep KEEP_RUNNING_DATA = NextStep.createManualStep(
            "If the running cluster has the right data, move the other data off the hosts, or pack it into an archive file.");

    /** Reports data that neither etcd nor a runbook can use, because its directory is not called {@code member}. */
    Optional<Cause> findRenamedData() {
        return cluster.storageOf(host).renamed().stream().findFirst().map(copy -> {
            // The directory may be a mount point or the data directory itself, so its content moves down by one level.
            var from = copy.folder();
            var to = from + "/found/member";
            var move = List.of(
                    List.of("mkdir", "-p", to),
                    List.of("chown", "--reference=" + from + "/snap", from + "/found", to),
                    List.of("mv", from + "/snap", from + "/wal", to));
            var cause = Cause.onHost(
                    CauseKind.DATA_DIRECTORY_CHANGED,
                    host,
                    "the member's earlier data is in a directory that etcd does not read",
                    List.of(from + " has data at revision "
                            + copy.data().fingerprint().revision() + ", last written at "
                            + copy.modified().truncatedTo(ChronoUnit.SECONDS)
                            + ". etcd reads only a directory called member."),
                    commands.buildRepair(
                            "Move the data into a directory of that name. Then run doctor again, which prints the command that recovers the data.",
                            host,
                            move),
                    KEEP_RUNNING_DATA);
            return copy.data().cluster().stream().allMatch(copy.data().fingerprint()::isAheadOf)
                    ? cause
                    : cause.asWarning();
        });
    }

    /** States how far the hosts were searched for data, in one note for all hosts with the same result. */
    static List<String> describeSearches(ClusterView cluster) {
        var hostsByResult = new LinkedHashMap<String, List<String>>();
        for (var host : cluster.reachableHosts()) {
            cluster.storageOf(host)
                    .search()
                    .ifPresent(search -> hostsByResult
                            .computeIfAbsent(describe(search), _ -> new ArrayList<>())
                            .add(host.host()));
        }
        var notes = new ArrayList<String>();
        hostsByResult.forEach((result, hosts) -> notes.add(Cause.maskSecretsAndEscape(
                "On " + String.join(", ", hosts) + ", the search for mislaid etcd data " + result + ".")));
        return notes;
    }

    private static String describe(DataSearch search) {
        var roots = search.roots();
        if (roots.isEmpty()) {
            return "could not run";
        }
        if (search.complete()) {
            return "covered the local disks to a depth of " + DataSearch.DEPTH
                    + " directories, apart from container storage and system directories";
        }
        return "stopped after " + DataSearch.TIME_LIMIT.toSeconds() + " s in " + roots.getLast()
                + (roots.size() == 1
                        ? ""
                        : ", and covered only " + String.join(", ", roots.subList(0, roots.size() - 1)));
    }

    Cause describeChangedDirectory() {
        var member = host.member().orElseThrow();
        var original = cluster.findDisplacedData(host);
        var evidence = new ArrayList<>(
                List.of((host.manifest(ControlPlaneComponent.ETCD).isPresent()
                                ? "--data-dir and the hostPath of its volume lead to "
                                : "--data-dir is ")
                        + member.data().path() + ", which does not contain the member's data."));
        original.ifPresent(copy -> evidence.add(copy.folder() + " contains the data, last written at "
                + copy.modified().truncatedTo(ChronoUnit.SECONDS) + "."));
        if (usesOriginalFiles() && cluster.storageOf(host).holdsExistingLog()) {
            evidence.add("The running etcd process still uses its files, which were not deleted.");
        }
        return Cause.onHost(
                CauseKind.DATA_DIRECTORY_CHANGED,
                host,
                "etcd is configured with a different data directory than the one that has its data",
                evidence,
                original.flatMap(copy -> buildRevertStep(member, copy.folder()))
                        .orElseGet(() -> NextStep.createInspectionStep(
                                "Configure the directory that has the data. Do not restart etcd before that.",
                                commands.formatOnHost(
                                        host, "sh", "-c", "find / -path /proc -prune -o -path '*/member/wal' -print"))),
                NextStep.createManualStep(
                        "If the data should move, stop etcd on one host at a time, and move the data to the new"
                                + " directory."));
    }

    private boolean usesOriginalFiles() {
        return host.memberStatus().isPresent()
                && !ClusterView.hasDataFiles(host.member().orElseThrow());
    }

    private Optional<NextStep> buildRevertStep(MemberFacts member, String original) {
        var configured = member.data().path();
        if (!PLAIN_PATH.matcher(configured + original).matches()) {
            return Optional.empty();
        }
        var setting = "([= \"])" + configured.replace(".", "[.]") + "/?(\"?)$";
        var edit = "s#" + setting + "#\\1" + original + "\\2#";
        var files = switch (member.source()) {
            case MemberConfigSource.StaticPodSource(var manifest) -> Stream.of(manifest);
            case MemberConfigSource.SystemdUnitSource unit ->
                Stream.concat(unit.configFile().stream(), unit.environmentFiles().reversed().stream());
        };
        return files.filter(file ->
                        file.text().lines().anyMatch(Pattern.compile(setting).asPredicate()))
                .findFirst()
                .map(file -> describeRevert(
                        original, commands.formatSequence(host.host(), buildEdit(member, file.path(), edit))));
    }

    private NextStep describeRevert(String original, String command) {
        var description =
                "Point etcd back to " + original + ", unless the time of its last write shows that it is an old copy.";
        if (!host.isLeader() || !cluster.belongsToOtherCluster(host)) {
            return new NextStep(description, List.of(command), "etcd may restart on the host, no data loss");
        }
        return new NextStep(
                        description + " Then restart the API servers that use " + host.host()
                                + ", because they have cached the wrong data.",
                        List.of(command),
                        "writes that " + host.host() + " has accepted since the change are lost, but their files are"
                                + " kept")
                .withDataLoss(List.of(new PremiseBuilder(cluster)
                        .buildSeparateData(host)
                        .supportIf(
                                true, Premise.ObservationSource.FILES, "the cluster's data is in another directory")));
    }

    private List<List<String>> buildEdit(MemberFacts member, String file, String edit) {
        return switch (member.source()) {
            case MemberConfigSource.StaticPodSource _ -> RepairBuilder.buildManifestEdit(file, edit);
            case MemberConfigSource.SystemdUnitSource unit -> {
                var sed = List.of("sed", "-E", "-i", edit, file);
                yield usesOriginalFiles()
                        ? List.of(sed)
                        : List.of(sed, List.of("systemctl", "restart", "--no-block", unit.unit()));
            }
        };
    }
}
