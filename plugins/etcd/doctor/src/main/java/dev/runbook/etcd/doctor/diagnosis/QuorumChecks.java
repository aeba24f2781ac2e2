package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.copies.DataFingerprint.LogPosition;
import dev.runbook.etcd.doctor.diagnosis.ClusterView.MemberDataState;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether the cluster can recover with the data of its members, or has to be restored. */
record QuorumChecks(ClusterView cluster, ShellCommandBuilder commands) {
    private static final String RESTORE_DOWNTIME = "the API stays unavailable until the restore ends";

    private static final String SHORT_DOWNTIME = "the API is unavailable during the restore";
    private static final String RELEASE_BACKUP =
            "If the cluster has the right data, take a backup with `runbook backups create` or the runbook `backup-offsite`, and then accept that backup"
                    + " with `runbook backups accept`.";

    /** Orders logs as a Raft election does. A longer log from an earlier term may lack acknowledged writes. */
    static final Comparator<HostFacts> BY_LOG = Comparator.comparing(
            host -> ClusterView.findRecoverableData(host)
                    .flatMap(data -> data.fingerprint().log())
                    .orElse(new LogPosition(0, 0)),
            LogPosition.ORDER);

    /**
     * A shell command that pauses etcd and writes its open database file to standard output. The pause keeps the copy
     * consistent. A snapshot cannot be used, because etcd 3.5.16 never finishes sending a snapshot of a deleted
     * database.
     */
    static final String PRINT_OPEN_DATABASE = "pid=$(pidof etcd) && db=$(find \"/proc/$pid/fd\" -lname"
            + " \"*/snap/db*\") && trap \"kill -CONT $pid\" EXIT HUP INT && kill -STOP $pid && cat \"$db\"";

    /**
     * Returns a cluster-wide root cause only if repairs on individual hosts cannot recover the cluster and its data.
     */
    Optional<Cause> findCause() {
        if (cluster.findHostThatRemovedPeers().isPresent()) {
            return Optional.empty();
        }
        return checkDeletedFiles()
                .or(this::checkLackingWrites)
                .or(() -> cluster.hasQuorum() ? Optional.empty() : checkLostQuorum());
    }

    private List<String> listEtcdHostsThatMayBeDown() {
        return cluster.hostsThatMayBeDown().stream()
                .filter(cluster.etcdHostNames()::contains)
                .toList();
    }

    private Optional<Cause> checkLostQuorum() {
        var intact = cluster.etcdHostsWithData(MemberDataState.INTACT).stream()
                .filter(host -> cluster.members().isEmpty()
                        || cluster.findEntry(host)
                                .filter(entry -> !entry.learner())
                                .isPresent())
                .toList();
        var down = listEtcdHostsThatMayBeDown();
        boolean hasUnexaminedData =
                !cluster.etcdHostsWithData(MemberDataState.UNKNOWN).isEmpty()
                        || !cluster.etcdHostsWithData(MemberDataState.DISPLACED).isEmpty()
                        || cluster.membersWithoutReachableHost().stream().anyMatch(cluster::respondsToPeers)
                        || !cluster.listUnexaminedPeerUrls().isEmpty()
                        || cluster.failedHosts().stream()
                                .anyMatch(host -> cluster.etcdHostNames().contains(host) && !down.contains(host));
        // Only a running member can tell whether the members on the unreachable hosts still have quorum.
        boolean startsMemberFirst = cluster.respondingHosts().isEmpty()
                && intact.size() + down.size() >= cluster.quorumSize()
                && intact.stream()
                        .anyMatch(
                                host -> ComponentState.of(host, ControlPlaneComponent.ETCD) == ComponentState.STOPPED);
        if (intact.size() >= cluster.quorumSize()
                || startsMemberFirst
                || hasUnexaminedData
                || cluster.etcdHosts().isEmpty()) {
            return Optional.empty();
        }
        // A member that has started on an empty directory can vote, but has nothing to restore.
        var survivors = cluster.etcdHosts().stream()
                .filter(host -> intact.contains(host)
                        || (cluster.dataStateOf(host) == MemberDataState.DAMAGED
                                && ClusterView.findRecoverableData(host).isPresent()))
                .filter(host -> !host.hasNeverStoredKey())
                .toList();
        var intactSurvivors = intact.stream().filter(survivors::contains).toList();
        var steps = prependCheckOfAbsentMembers(
                justify(buildRecoverySteps(survivors, intactSurvivors), listPremisesOfLostQuorum()));
        return Optional.of(new Cause(
                survivors.isEmpty() && down.isEmpty() ? CauseKind.ALL_DATA_LOST : CauseKind.QUORUM_LOST,
                Severity.ERROR,
                List.of(),
                survivors.isEmpty()
                        ? "no " + (down.isEmpty() ? "" : "reachable ") + "member has usable data"
                        : "quorum is lost: it needs " + cluster.quorumSize() + " members with intact data, and "
                                + intact.size() + (intact.size() == 1 ? " is" : " are") + " available",
                describeMemberData(down),
                steps));
    }

    private List<Premise> listPremisesOfLostQuorum() {
        var premises = new PremiseBuilder(cluster);
        return Stream.of(
                        cluster.etcdHosts().stream()
                                .filter(cluster::hasLostData)
                                .map(premises::buildLostData),
                        listEtcdHostsThatMayBeDown().stream().map(premises::buildHostDown),
                        cluster.listMembersOutsideInventory().stream().map(premises::buildMemberDown))
                .flatMap(each -> each)
                .toList();
    }

    private static List<NextStep> justify(List<NextStep> steps, List<Premise> premises) {
        return steps.stream()
                .map(step -> step.losesData() ? step.withDataLoss(premises) : step)
                .toList();
    }

    /**
     * Makes the restore steps that lose data conditional: the operator must first try to recover the members whose data
     * could not be examined.
     */
    private List<NextStep> prependCheckOfAbsentMembers(List<NextStep> restoreSteps) {
        // A member that has never started has no data to wait for.
        var withData = cluster.listMembersOutsideInventory().stream()
                .filter(entry -> !entry.isUnstarted())
                .toList();
        return prependCheck(restoreSteps, withData);
    }

    List<NextStep> prependCheckOfHostsThatMayBeDown(List<NextStep> restoreSteps) {
        return prependCheck(restoreSteps, List.of());
    }

    private List<NextStep> prependCheck(List<NextStep> restoreSteps, List<ClusterMember> withoutHost) {
        var down = listEtcdHostsThatMayBeDown();
        var absent = Stream.concat(down.stream(), withoutHost.stream().map(LiveEtcdCluster::formatMemberName))
                .collect(Collectors.joining(", "));
        if (absent.isEmpty()) {
            return restoreSteps;
        }
        var advice = "First try to bring back " + absent + ", which may have the latest data.";
        var steps = new ArrayList<NextStep>();
        steps.add(
                down.isEmpty()
                        ? NextStep.createManualStep(
                                advice + " Add the missing hosts to the inventory, then run doctor again.")
                        : new NextStep(
                                advice + " Check the power, the network and SSH.",
                                down.stream()
                                        .map(host -> commands.formatAsLoginUser(host, "uptime"))
                                        .toList(),
                                NextStep.NO_COST));
        restoreSteps.forEach(step -> steps.add(step.withPrefix("Only if " + absent + " cannot be brought back:")));
        return steps;
    }

    private List<String> describeMemberData(List<String> down) {
        var lines = new ArrayList<String>();
        cluster.etcdHosts().forEach(host -> lines.add(host.host() + ": " + describeMemberData(host)));
        down.forEach(host ->
                lines.add(host + ": " + cluster.connectionFailureOf(host).summary()));
        cluster.listMembersOutsideInventory()
                .forEach(entry -> lines.add(
                        "The member " + LiveEtcdCluster.formatMemberName(entry) + " has no host in the inventory."));
        RecoverySource.listDirectories(cluster.facts()).stream()
                .filter(directory -> !directory.ownData())
                .forEach(copy -> lines.add(
                        copy.host() + ": the copy in " + copy.data().folder() + " is at " + copy.describeRevision()));
        cluster.evidence()
                .backup()
                .ifPresent(backup -> lines.add("The latest backup is at revision " + backup.revision() + "."));
        return lines;
    }

    private String describeMemberData(HostFacts host) {
        if (host.hasNeverStoredKey()) {
            return "the member has never stored a key, and may have started with an empty data directory";
        }
        if (ClusterView.hasLostOnlyDatabase(host)) {
            return host.member().orElseThrow().data().path() + " contains no database";
        }
        return switch (cluster.dataStateOf(host)) {
            case INTACT ->
                "the data is intact"
                        + ClusterView.findRecoverableData(host)
                                .map(data -> ", up to Raft index " + data.index())
                                .orElse("")
                        + RecoverySource.ofMember(host)
                                .map(source -> ", at " + source.describeRevision())
                                .orElse("");
            case MISSING -> host.member().orElseThrow().data().path() + " contains no write-ahead log";
            case DAMAGED -> cluster.describeDamage(host).orElseThrow();
            case FOREIGN -> "the data belongs to a different cluster";
            case DISPLACED -> "the data is outside the configured directory";
            case UNKNOWN -> "the data could not be examined";
        };
    }

    private NextStep buildRestoreFromSurvivorStep(List<HostFacts> survivors, List<HostFacts> intact) {
        var inputs = new ArrayList<String>();
        var sources = survivors;
        var foreign = cluster.etcdHostsWithData(MemberDataState.FOREIGN);
        if (!foreign.isEmpty() || (!intact.isEmpty() && survivors.size() > intact.size())) {
            sources = List.of(Collections.max(intact.isEmpty() ? survivors : intact, BY_LOG));
            var best = sources.getFirst();
            inputs.add("survivor=" + best.host());
            // While any member has a leader, restore-lost-quorum reads only the data directories that are named in its
            // inputs.
            if (foreign.stream().anyMatch(HostFacts::isLeader)) {
                inputs.add(formatDataDirectoryInput(best));
            }
        }
        return NextStep.createRestoreStep(
                "Restore the cluster from the most recent surviving data.",
                List.of(commands.formatApply("restore-lost-quorum", inputs.toArray(String[]::new))),
                RESTORE_DOWNTIME + "; writes that never reached " + String.join(" or ", ClusterView.toNames(sources))
                        + " are lost");
    }

    static String formatDataDirectoryInput(HostFacts host) {
        return "data=" + host.host() + ":" + host.member().orElseThrow().data().path();
    }

    /** Returns a step for the survivors, for the newest copy and for the backup, with the newest data first. */
    private List<NextStep> buildRecoverySteps(List<HostFacts> survivors, List<HostFacts> intact) {
        var directories = RecoverySource.listDirectories(cluster.facts());
        var backup = cluster.evidence().backup().filter(found -> survivors.isEmpty() || found.isOf(cluster.facts()));
        var known = new ArrayList<RecoverySource>(directories);
        backup.ifPresent(found -> known.add(found.toSource()));
        var survivor = RecoverySource.findNewest((intact.isEmpty() ? survivors : intact)
                .stream()
                        .flatMap(host -> RecoverySource.ofMember(host).stream())
                        .toList());

        var options = new LinkedHashMap<RecoverySource, NextStep>();
        survivor.ifPresent(found -> options.put(found, buildRestoreFromSurvivorStep(survivors, intact)));
        var copies =
                directories.stream().filter(directory -> !directory.ownData()).toList();
        RecoverySource.selectNewest(copies, cluster.facts())
                .filter(copy -> survivor.map(copy::isNewerThan).orElse(true))
                .ifPresent(copy -> options.put(copy, buildRestoreFromCopyStep(copy, directories)));
        backup.filter(found ->
                        survivor.map(own -> found.revision() > own.revision()).orElse(true))
                .ifPresent(found -> options.put(found.toSource(), buildRestoreFromBackupStep(found, survivor)));

        var steps = new ArrayList<NextStep>();
        var logs = new WalChecks(cluster);
        if (intact.isEmpty()) {
            backup.filter(logs::hasLogOf)
                    .ifPresent(found -> steps.add(buildReplayStep(
                            "Replay the surviving write-ahead log onto the latest backup.",
                            found.location(),
                            found.keyOptions())));
        }
        var shipped = backup.flatMap(LatestBackup::shipped)
                .flatMap(LatestBackup.ShippedPeriods::continuation)
                .filter(window -> window.lastRevision()
                        > survivor.map(RecoverySource::revision).orElse(0L));
        if (steps.isEmpty() && shipped.isPresent()) {
            steps.add(buildReplayStep(
                    "Replay the shipped log, which ends at " + shipped.get().end() + ", onto the latest backup.",
                    backup.orElseThrow().location(),
                    backup.orElseThrow().keyOptions()));
        }
        if (survivors.isEmpty()) {
            steps.addAll(new ArchiveChecks(cluster, commands).buildRestoreSteps(known, RESTORE_DOWNTIME));
        }
        if (survivor.isEmpty() && !survivors.isEmpty()) {
            // The files of the survivors could not be read, so their data cannot be compared.
            steps.add(buildRestoreFromSurvivorStep(survivors, intact));
        }
        while (!options.isEmpty()) {
            steps.add(options.remove(RecoverySource.selectNewest(List.copyOf(options.keySet()), cluster.facts())
                    .orElseThrow()));
        }
        if (survivors.isEmpty() && backup.isEmpty()) {
            steps.add(NextStep.createInspectionStep(
                    "Name your backup store, and doctor prints the command that restores the latest backup.",
                    commands.formatSubcommand(List.of("doctor"), List.of("--backups", "STORE"))));
            if (logs.hasLog()) {
                steps.add(buildReplayStep(
                        "If your backup is a snapshot file, replay the surviving write-ahead log onto that file.",
                        "FILE",
                        List.of()));
            }
            steps.add(NextStep.createRestoreStep(
                    "If your backup is a snapshot file, restore that file.",
                    List.of(commands.formatApply("restore", "snapshot=FILE")),
                    RESTORE_DOWNTIME + "; writes after the snapshot are lost"));
        }
        return steps;
    }

    private NextStep buildReplayStep(String description, String snapshot, List<String> keyOptions) {
        var command = commands.formatApply("restore", "snapshot=" + snapshot, "until=latest");
        return NextStep.createRestoreStep(
                description,
                List.of((command + " " + CommandText.formatCommandLine(keyOptions)).strip()),
                RESTORE_DOWNTIME + "; writes that never reached the surviving log are lost");
    }

    private NextStep buildRestoreFromBackupStep(LatestBackup backup, Optional<RecoverySource> survivor) {
        String description;
        if (survivor.isEmpty()) {
            description = "Restore the latest backup.";
        } else if (survivor.get() instanceof RecoverySource.Directory own
                && own.data().hasUnknownRevision()) {
            description = "Restore the latest backup. The damaged data on " + own.host() + " may be newer.";
        } else if (backup.toSource().isNewerThan(survivor.get())) {
            description = "Restore the latest backup, which has a higher revision than the surviving data.";
        } else {
            description = "Restore the latest backup if the salvaged snapshot has a revision below " + backup.revision()
                    + ".";
        }
        return buildRestoreStep(description, backup, RESTORE_DOWNTIME);
    }

    private NextStep buildRestoreFromCopyStep(RecoverySource.Directory copy, List<RecoverySource.Directory> all) {
        var inputs = all.stream().anyMatch(RecoverySource.Directory::ownData)
                ? copy.listInputs()
                : List.of("data=" + copy.location());
        return NextStep.createRestoreStep(
                copy.retainedAt().isPresent()
                        ? "Restore the cluster from the data that an earlier run replaced and retained on "
                                + copy.host() + "."
                        : "Restore the cluster from the copy of a data directory that was found on " + copy.host()
                                + ".",
                List.of(commands.formatApply("restore-lost-quorum", inputs.toArray(String[]::new))),
                RESTORE_DOWNTIME + "; writes after " + copy.describeRevision() + " are lost");
    }

    private NextStep buildRestoreStep(String description, LatestBackup backup, String downtime) {
        return NextStep.createRestoreStep(
                description,
                List.of(formatRestore(backup)),
                downtime + "; writes after " + backup.taken().truncatedTo(ChronoUnit.SECONDS) + " are lost");
    }

    private NextStep buildRestoreAfterLossStep(LatestBackup backup) {
        return backup.findLoggedWrites()
                .map(window -> NextStep.createRestoreStep(
                        "To keep the data of the backup and of the shipped log after it, restore both.",
                        List.of(formatRestoreWithLog(backup)),
                        SHORT_DOWNTIME + "; writes after " + window.end() + " are lost"))
                .orElseGet(
                        () -> buildRestoreStep("To keep the data of the backup, restore it.", backup, SHORT_DOWNTIME));
    }

    /** The log ends at a revision, because {@code until=latest} would mean the history that began after the loss. */
    String formatRestoreWithLog(LatestBackup backup) {
        return formatRestore(
                backup,
                backup.findLoggedWrites().stream()
                        .map(window -> "until=" + window.lastRevision())
                        .toArray(String[]::new));
    }

    private String formatRestore(LatestBackup backup, String... otherInputs) {
        var inputs = new ArrayList<>(List.of(otherInputs));
        inputs.addFirst("snapshot=" + backup.location());
        var command = commands.formatApply("restore", inputs.toArray(String[]::new));
        return (command + " " + CommandText.formatCommandLine(backup.keyOptions())).strip();
    }

    /** Reports a cluster whose data survives only in deleted files that the running members still hold open. */
    private Optional<Cause> checkDeletedFiles() {
        var deleted = cluster.respondingHosts().stream()
                .filter(host ->
                        cluster.dataStateOf(host) == MemberDataState.MISSING || ClusterView.hasLostOnlyDatabase(host))
                .toList();
        if (deleted.isEmpty()) {
            return Optional.empty();
        }
        var source = Collections.max(
                deleted,
                Comparator.comparingLong(
                        host -> host.memberStatus().orElseThrow().revision()));
        long revision = source.memberStatus().orElseThrow().revision();
        boolean othersHaveData = cluster.hasQuorum()
                ? cluster.countVoters() - deleted.size() >= cluster.quorumSize()
                : RecoverySource.hasMemberFilesAt(cluster.etcdHostsWithData(MemberDataState.INTACT), revision);
        if (othersHaveData) {
            return Optional.empty();
        }
        var file = "rescued-r" + revision + ".db";
        var down = listEtcdHostsThatMayBeDown();
        // Stop the members first. Otherwise, the snapshot that the restore takes as a precaution would never finish.
        var verifyAndStop = new ArrayList<>(List.of("runbook snapshot status --skip-hash-check " + file));
        deleted.forEach(host -> verifyAndStop.add(new MemberStateChecks(cluster, commands, host).formatStopCommand()));
        var step = NextStep.createRestoreStep(
                "Act now, because etcd may exit at any time. Copy the open database, check the copy, stop etcd, and"
                        + " restore the copy. Both copies contain all Secrets, so delete them afterwards."
                        + (down.isEmpty()
                                ? ""
                                : " Restore only if " + String.join(", ", down) + " cannot be brought back."),
                List.of(
                        commands.formatSaveOutput(source, List.of("sh", "-c", PRINT_OPEN_DATABASE), file),
                        "(umask 077 && " + commands.formatAsLoginUser(source.host(), "cat", file) + " >" + file + ")",
                        String.join(" && ", verifyAndStop),
                        commands.formatApply("restore", "snapshot=" + file, "skip_hash_check=true")),
                SHORT_DOWNTIME + "; writes after the copy are lost");
        return Optional.of(Cause.onHosts(
                CauseKind.DATA_FILES_DELETED,
                ClusterView.toNames(deleted),
                "the data files were deleted, and only the running members still hold them open",
                deleted.stream()
                        .map(host -> host.host() + ": " + describeMemberData(host))
                        .toList(),
                step.withDataLoss(deleted.stream()
                        .map(new PremiseBuilder(cluster)::buildLostData)
                        .toList())));
    }

    /** Returns the command that copies a deleted database from a running member, if the data exists nowhere else. */
    Optional<String> formatRescueCommand() {
        return checkDeletedFiles().stream()
                .flatMap(cause -> cause.hosts().stream())
                .map(cluster.facts()::of)
                .filter(host -> cluster.storageOf(host).holdsDeletedLog())
                .max(Comparator.comparingLong(
                        host -> host.memberStatus().orElseThrow().revision()))
                .map(host -> commands.formatSaveOutput(
                        host,
                        List.of("sh", "-c", PRINT_OPEN_DATABASE),
                        "rescued-" + cluster.evidence().time().getEpochSecond() + ".db"));
    }

    /** Reports members that may lack the writes of a stopped member or of the backup, as after a start without data. */
    private Optional<Cause> checkLackingWrites() {
        var conflict = DataConflict.find(cluster.facts(), cluster.hasQuorum());
        // Without a conflict, a backup from other addresses yields only a warning. The cluster may have been rebuilt.
        var backup = cluster.evidence()
                .backup()
                .filter(found -> conflict.isEmpty() || found.isOf(cluster.facts()))
                .filter(found -> cluster.hasQuorum() ? found.isMissingFromCluster() : conflict.isPresent());
        // The missing data may be on an unmounted disk or in another directory, which is reported instead.
        if (backup.isPresent() && cluster.etcdHosts().stream().anyMatch(this::mayHaveDataElsewhere)) {
            backup = Optional.empty();
        }
        var steps = new ArrayList<NextStep>();
        var evidence = new ArrayList<String>();
        conflict.ifPresent(found -> {
            evidence.add(
                    found.describe()
                            + (found.directory().ownData()
                                    ? ". Do not start that member, because the others would overwrite its data."
                                    : ". No member uses that directory, so the members seem to have started without their data."));
            steps.addAll(buildConflictSteps(found));
        });
        boolean isCertain = conflict.filter(found -> !isOvertakenCopy(found)).isPresent()
                || backup.filter(found -> found.isOf(cluster.facts()) && found.isCertainlyMissing())
                        .isPresent();
        backup.ifPresent(found -> {
            evidence.add(found.describe());
            boolean isFirst = conflict.map(other -> found.toSource().isNewerThan(other.directory()))
                    .orElse(true);
            var restore = buildRestoreAfterLossStep(found);
            var premise = new PremiseBuilder(cluster).buildLackingWrites(found.toSource());
            steps.add(isFirst ? 0 : steps.size(), restore.withDataLoss(List.of(premise)));
            steps.add(isCertain ? steps.size() : 0, NextStep.createManualStep(RELEASE_BACKUP));
        });
        if (steps.isEmpty()) {
            return Optional.empty();
        }
        var summary = "the cluster may lack writes that "
                + conflict.map(found -> found.directory().host()).orElse("a backup") + " has";
        return Optional.of(new Cause(
                CauseKind.CLUSTER_LACKS_WRITES,
                isCertain ? Severity.ERROR : Severity.WARNING,
                List.of(),
                summary,
                evidence,
                prependCheckOfAbsentMembers(steps)));
    }

    /** Returns whether the cluster has come further than an unused directory, whose data may be the less valuable. */
    private static boolean isOvertakenCopy(DataConflict conflict) {
        return !conflict.directory().ownData()
                && !conflict.directory().fingerprint().isAheadOf(conflict.others());
    }

    private boolean mayHaveDataElsewhere(HostFacts host) {
        return ClusterView.findMissingMount(host).isPresent() || cluster.dataStateOf(host) == MemberDataState.DISPLACED;
    }

    private List<NextStep> buildConflictSteps(DataConflict conflict) {
        var copy = conflict.directory();
        var premises = List.of(new PremiseBuilder(cluster).buildLackingWrites(copy));
        var restore = NextStep.createRestoreStep(
                        "To keep the data of " + copy.name() + ", restore that data on every host.",
                        List.of(commands.formatApply(
                                "restore-lost-quorum", copy.listInputs().toArray(String[]::new))),
                        SHORT_DOWNTIME + "; writes that never reached " + copy.name()
                                + " are lost, but the old files are kept")
                .withDataLoss(premises);
        var inputs = new ArrayList<>(List.of("member=" + copy.host(), "allow=" + DataConflict.CODE));
        if (cluster.answer().isUnknown() && cluster.hasQuorum()) {
            inputs.add("survivor=" + cluster.healthyHosts().getFirst().host());
        }
        var rejoin = new NextStep(
                        "To keep the data of the running members, rejoin " + copy.host() + ".",
                        List.of(commands.formatApply("rejoin", inputs.toArray(String[]::new))),
                        "writes that only " + copy.host()
                                + " has are lost, but the salvage runbook can read its old files")
                .withDataLoss(premises);
        if (!copy.ownData()) {
            return isOvertakenCopy(conflict)
                    ? List.of(DataDirectoryChecks.KEEP_RUNNING_DATA, restore)
                    : List.of(restore, DataDirectoryChecks.KEEP_RUNNING_DATA);
        }
        if (!cluster.hasQuorum()) {
            return List.of(restore);
        }
        return conflict.favorsOthers() ? List.of(rejoin, restore) : List.of(restore, rejoin);
    }

    /** Reports timeouts as what they are, because an overloaded host or controller causes them too. */
    private Optional<Cause> checkUnknownQuorum() {
        if (!cluster.isQuorumUnknown()) {
            return Optional.empty();
        }
        var hosts =
                cluster.etcdHosts().stream().filter(ClusterView::hasTimedOut).toList();
        if (hosts.isEmpty()) {
            return Optional.of(describeFailedTunnels());
        }
        return Optional.of(Cause.onHosts(
                CauseKind.NO_RESPONSE,
                ClusterView.toNames(hosts),
                "etcd did not answer in time, so it is unknown whether the cluster has quorum",
                listUnreachableReasons(hosts),
                NextStep.createInspectionStep(
                        "Do not restart or restore etcd yet. Check the load of the hosts and of this machine,"
                                + " and run doctor again. If the load is normal, read the logs of etcd.",
                        hosts.stream()
                                .flatMap(host -> Stream.of(
                                        commands.formatAsLoginUser(host.host(), "cat", "/proc/loadavg"),
                                        commands.formatShowLog(host, ControlPlaneComponent.ETCD)))
                                .toArray(String[]::new))));
    }

    private Cause describeFailedTunnels() {
        var hosts = cluster.etcdHosts().stream()
                .filter(MemberDiagnostics::hasFailedTunnel)
                .toList();
        return Cause.onHosts(
                CauseKind.NO_RESPONSE,
                ClusterView.toNames(hosts),
                "no SSH tunnel reaches etcd, so it is unknown whether the cluster has quorum",
                listUnreachableReasons(hosts),
                NextStep.fromHint(MemberDiagnostics.TUNNEL_HINT));
    }

    private static List<String> listUnreachableReasons(List<HostFacts> hosts) {
        var lines = new ArrayList<String>();
        for (var host : hosts) {
            MemberDiagnostics.describeUnreachableReason(host)
                    .ifPresent(reason -> lines.add(host.host() + ": " + reason));
        }
        return lines;
    }

    /** Reports that the cluster has no leader although no other check has found a reason. */
    Cause describeUnexplainedOutage() {
        return checkUnknownQuorum().orElseGet(this::describeMissingLeader);
    }

    private Cause describeMissingLeader() {
        var hosts = cluster.etcdHosts().stream()
                .filter(host -> host.member().isPresent())
                .toList();
        return Cause.inCluster(
                CauseKind.UNKNOWN,
                "no member has a leader, and the cause is unknown",
                hosts.stream()
                        .flatMap(host -> cluster
                                .etcdLogOf(host)
                                .findMostRelevantMessage()
                                .map(message -> host.host() + ": etcd log: " + message)
                                .stream())
                        .toList(),
                NextStep.createInspectionStep(
                        "If the members have just started, wait for the election. Otherwise, read their logs.",
                        hosts.stream()
                                .map(host -> commands.formatShowLog(host, ControlPlaneComponent.ETCD))
                                .toArray(String[]::new)));
    }
}
