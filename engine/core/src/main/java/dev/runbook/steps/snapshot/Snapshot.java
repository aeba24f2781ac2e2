package dev.runbook.steps.snapshot;

import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.ServedCluster;
import dev.runbook.model.BackupTarget;
import dev.runbook.model.Problem;
import dev.runbook.model.action.BackupAction;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.Effects.Nature;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.Output;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.ValueType;
import dev.runbook.step.WrittenParameter;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.BackupStem;
import dev.runbook.steps.shared.DataLayout;
import dev.runbook.steps.shared.Etcdctl;
import dev.runbook.steps.shared.MemberPreference;
import dev.runbook.steps.shared.RunFolder;
import dev.runbook.text.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Saves one snapshot of the cluster, from one member, and checks its hash. */
public final class Snapshot extends NamedStepType<Snapshot.Parameters> {
    /** Where the snapshot is saved. */
    public enum Via {
        /** Streamed to this machine through SSH, with the host's own certificates. */
        TUNNEL,
        /** Saved by etcdctl on the host. */
        NODE
    }

    /** Fields of the step. */
    public record Parameters(
            @Doc("File to write: on this machine for via: tunnel, on the host for via: node. Or the store of this"
                    + " cluster's backups, as a URL: s3://bucket/prod, sftp://host/folder/prod,"
                    + " file:///folder/prod. With encrypt_to or sign_with, an absolute path is a store too."
                    + " Default: in the run's own folder.")
            Optional<String> to,

            @Doc("For a store: who can decrypt the backup, as age public keys. Without one, whoever reads the store"
                    + " reads every Secret of the cluster.")
            List<String> encryptTo,

            @Doc("For a store: private SSH key on this machine that signs the backup's manifest.")
            Optional<Path> signWith,

            @Doc("tunnel streams the snapshot to this machine; node saves it on the host, as --no-download does"
                    + " with one that has no `to`.")
            @Default("tunnel")
            Via via,

            @Doc("Skip the snapshot when every member is down, instead of refusing the run. When one runs and does not"
                    + " answer, no-safety-snapshot must be allowed, too.")
            @Default("false")
            boolean ifPossible,

            @Doc("Codes of problems to accept; they are still shown.")
            List<String> allow) {
        public Parameters {
            if (via == Via.NODE && to.isPresent() && !to.get().startsWith("/")) {
                throw new IllegalArgumentException(
                        "with via: node, to is an absolute path on the host, not " + to.get());
            }
            encryptTo = List.copyOf(encryptTo);
            if (isStore(to, via, encryptTo, signWith)) {
                BackupStem.check(to.orElseThrow(), Optional.empty());
                BackupStem.checkRecipients(encryptTo);
            } else if (!encryptTo.isEmpty() || signWith.isPresent()) {
                throw new IllegalArgumentException(
                        "encrypt_to and sign_with need a store in `to`, such as s3://bucket/prod, and via: tunnel");
            }
        }

        /** Returns the store that {@code to} names, or empty if it names a file. */
        Optional<String> store() {
            return to.filter(_ -> isStore(to, via, encryptTo, signWith)).map(store -> store.replaceFirst("/+$", ""));
        }

        /** A plain snapshot file is neither encrypted nor signed, so a path with either field is the directory of a store. */
        private static boolean isStore(Optional<String> to, Via via, List<String> encryptTo, Optional<Path> signWith) {
            return to.isPresent()
                    && (BackupStem.isStore(to.get())
                            || (via == Via.TUNNEL && (!encryptTo.isEmpty() || signWith.isPresent())));
        }
    }

    public Snapshot() {
        super(
                "snapshot",
                Parameters.class,
                "Saves a snapshot of one answering member, on this machine or on the host, and checks its hash.");
    }

    @Override
    public List<Output> outputs() {
        return List.of(new Output(
                "path",
                ValueType.STRING,
                "Path of the snapshot, or the backup's place in its store; empty when none is saved."));
    }

    @Override
    public boolean preparesOnly() {
        return true;
    }

    @Override
    public boolean mustRun() {
        return true;
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Nature.OBSERVES).setting(Effect.SNAPSHOT_KEPT);
    }

    @Override
    public boolean toleratesAbsentHosts(WrittenParameter parameters) {
        return true;
    }

    /** A backup never takes the place of an earlier one. */
    @Override
    public List<Problem> fileProblems(Parameters parameters, Snapshots snapshots, LocalFiles files) {
        return parameters
                .to()
                .filter(path ->
                        parameters.via() == Via.TUNNEL && parameters.store().isEmpty())
                .filter(path -> files.exists(Path.of(path)))
                .map(path -> Problem.ofCall(
                        "snapshot-target-exists",
                        path + " is there already, and a snapshot replaces no file",
                        "name a file that does not exist, or move that one away first"))
                .stream()
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var chosen = choose(context);
        if (chosen.isEmpty()) {
            return new NoSnapshot(parameters, context).plan();
        }
        if (parameters.ifPossible()
                && parameters.allow().contains(NoSnapshot.NOT_KEPT)
                && MemberPreference.of(context.cluster().of(chosen.get())) == MemberPreference.LEADERLESS) {
            return NoSnapshot.leaderless(chosen.get());
        }
        if (parameters.store().isPresent()) {
            return backUp(parameters, parameters.store().get(), context, chosen.get());
        }
        // Of two clusters both are kept, which only this machine does.
        boolean staysThere = !context.snapshots().unread().isEmpty()
                && parameters.to().isEmpty()
                && context.cluster().clusters().size() == 1;
        return switch (staysThere ? Via.NODE : parameters.via()) {
            case TUNNEL -> stream(parameters, context, chosen.get());
            case NODE -> keepOnHost(parameters, context, chosen.get());
        };
    }

    /** By the database as its host has it: no fixed time fits all. */
    private static Duration time(StepContext context, String chosen) {
        var member = context.cluster().of(chosen).member().orElseThrow();
        return context.timeoutOr(TransferAction.timeFor(member.data().databaseBytes()));
    }

    /**
     * An answering member that knows a leader, preferably a follower, because a snapshot puts load on its member. Of the cluster
     * that most of them serve, should one have been restored alone.
     */
    private static Optional<String> choose(StepContext context) {
        return context.cluster().clusters().stream()
                .flatMap(cluster -> choose(context, cluster).stream())
                .findFirst();
    }

    private static Optional<String> choose(StepContext context, ServedCluster cluster) {
        return MemberPreference.highest(
                context.stepHosts().stream().filter(cluster.hosts()::contains).toList(),
                host -> MemberPreference.of(context.cluster().of(host)));
    }

    private static StepPlan backUp(Parameters parameters, String store, StepContext context, String chosen) {
        var target = new BackupTarget(
                store,
                BackupStem.of(context, store, Optional.empty()),
                BackupTarget.SNAPSHOT,
                parameters.encryptTo(),
                parameters.signWith());
        var outputs = Map.<String, Object>of("path", target.location());
        if (!context.host().equals(chosen)) {
            return new StepPlan.Planned(
                    List.of(), outputs, List.of("snapshot of " + chosen + " is used"), List.of(), List.of(), false);
        }
        var member = context.facts().member().orElseThrow();
        return new StepPlan.Planned(
                List.of(new BackupAction.BackUpSnapshot(
                        member.access(), Optional.of(member.database()), target, time(context, chosen))),
                outputs,
                List.of(),
                List.of(),
                parameters.encryptTo().isEmpty() ? List.of(readable(target)) : List.of(),
                false);
    }

    private static Problem readable(BackupTarget target) {
        return Problem.ofCall(
                        "backup-not-encrypted",
                        "the backup " + target.location()
                                + " is not encrypted: whoever reads the store reads every Secret" + " of the cluster",
                        "set encrypt_to to an age public key; `age-keygen -o FILE` makes one")
                .asWarning();
    }

    private static StepPlan stream(Parameters parameters, StepContext context, String chosen) {
        var target =
                parameters.to().map(Path::of).orElse(context.run().artifacts().resolve("snapshot.db"));
        var outputs = Map.<String, Object>of("path", target.toString());
        if (!context.host().equals(chosen)) {
            var other = parameters.to().isPresent() ? Optional.<ServedCluster>empty() : otherCluster(context);
            return other.isPresent()
                    ? saved(
                            parameters,
                            context,
                            outputs,
                            context.run()
                                    .artifacts()
                                    .resolve("snapshot-of-" + other.get().id() + ".db"))
                    : new StepPlan.Planned(
                            List.of(),
                            outputs,
                            List.of("snapshot of " + chosen + " is used"),
                            List.of(),
                            List.of(),
                            false);
        }
        return saved(parameters, context, outputs, target);
    }

    /** The other cluster for which this host is chosen: a safety snapshot keeps the data of each that the run replaces. */
    private static Optional<ServedCluster> otherCluster(StepContext context) {
        return context.cluster().clusters().stream()
                .skip(1)
                .filter(cluster ->
                        choose(context, cluster).filter(context.host()::equals).isPresent())
                .findFirst();
    }

    private static StepPlan saved(
            Parameters parameters, StepContext context, Map<String, Object> outputs, Path target) {
        var member = context.facts().member().orElseThrow();
        var problem = noSpace(context, member.data().databaseBytes(), target);
        if (problem.isPresent() && !parameters.allow().contains(problem.get().code())) {
            return StepPlan.Refused.because(problem.get());
        }
        return new StepPlan.Planned(
                List.of(new TransferAction.StreamSnapshot(
                        member.access(), Optional.of(member.database()), target, time(context, context.host()))),
                outputs,
                List.of(),
                List.of(),
                problem.map(Problem::asWarning).stream().toList(),
                false);
    }

    /** A run that fills the disk could not write its journal any more. */
    private static Optional<Problem> noSpace(StepContext context, long size, Path target) {
        long free = context.files().freeAt(target);
        return free >= size
                ? Optional.empty()
                : Optional.of(Problem.ofCall(
                        "no-space",
                        "the snapshot has up to " + size / 1_000_000 + " MB, and on this machine " + target.getParent()
                                + " has space for " + free / 1_000_000 + " MB",
                        "free space there, or set RUNBOOK_STATE to a folder that has more"));
    }

    /** The etcdctl beside a tool in an image. */
    private static StepPlan keepOnHost(Parameters parameters, StepContext context, String chosen) {
        var facts = context.cluster().of(chosen);
        var member = facts.member().orElseThrow();
        var folder = DataLayout.of(member, context.run()).workFolder();
        var target = parameters.to().orElse(folder + "/saved.db");
        var outputs = Map.<String, Object>of("path", target);
        if (!context.host().equals(chosen)) {
            return new StepPlan.Planned(
                    List.of(), outputs, List.of("snapshot of " + chosen + " is used"), List.of(), List.of(), false);
        }
        var tool = Etcdctl.find(facts, member);
        if (tool.isEmpty()) {
            return StepPlan.Refused.because(Problem.on(
                    chosen,
                    "no-etcdctl",
                    "no etcdctl on the host and no ctr to run the image's",
                    "install etcdctl there, or use via: tunnel (and no --no-download), with which `to` is a"
                            + " file on this machine"));
        }
        var actions = new Actions(context.state());
        var noSpace = noSpace(context, member).filter(_ -> parameters.to().isEmpty());
        if (noSpace.isPresent() && !parameters.allow().contains(noSpace.get().code())) {
            return StepPlan.Refused.because(noSpace.get());
        }
        if (parameters.to().isEmpty()) {
            RunFolder.ensure(actions, folder, member.data().attributes());
        }
        actions.add(new EtcdDataAction.SaveSnapshot(tool.get(), member.access(), target, time(context, chosen)));
        return new StepPlan.Planned(
                actions.list(),
                outputs,
                List.of(),
                List.of(),
                noSpace.map(Problem::asWarning).stream().toList(),
                false);
    }

    /** Beside it a restore needs its snapshot, and the data that is made of that. */
    private static Optional<Problem> noSpace(StepContext context, MemberFacts member) {
        var data = member.data();
        long needed =
                data.databaseBytes() + data.walBytes() + 2 * context.snapshots().largest();
        return data.freeBytes() >= needed
                ? Optional.empty()
                : Optional.of(Problem.on(
                        context.host(),
                        "no-space",
                        "with a snapshot beside " + data.path() + " the run needs " + Sizes.of(needed) + " there, and "
                                + Sizes.of(data.freeBytes()) + " are free",
                        "free space there (`runbook runs clean` removes what finished runs retain, and asks"
                                + " first), or save it on this machine: via: tunnel, and no --no-download"));
    }
}
