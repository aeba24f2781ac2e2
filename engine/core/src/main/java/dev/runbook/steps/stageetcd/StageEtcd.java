package dev.runbook.steps.stageetcd;

import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.Attributes;
import dev.runbook.model.Need;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.RunIdentity;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.RunFolder;
import dev.runbook.steps.shared.rolling.Images;
import dev.runbook.steps.shared.rolling.NextRelease;
import dev.runbook.steps.shared.rolling.OutdatedMember;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Brings a release of etcd to a host whose member runs another one, and checks that the member can get there. */
public final class StageEtcd extends NamedStepType<StageEtcd.Parameters> {
    /** How the members get to the release. */
    public enum Purpose {
        UPGRADE,
        DOWNGRADE,
        RESTORE
    }

    /** Fields of the step. */
    public record Parameters(
            @Doc("The release, such as 3.5.30.") String version,

            @Doc("Static pods: the image, if it is not the present one's repository with the tag VERSION-0.")
            Optional<String> image,

            @Doc("Members under systemd: folder on this machine with etcd, etcdctl and etcdutl of the release, as its"
                    + " archive has them.")
            Optional<Path> programs,

            @Doc("Members under systemd, instead of programs: the run that replaced them, and retains them on each"
                    + " host.")
            Optional<String> retainedBy,

            @Doc("upgrade and downgrade keep the data, so every member must serve; for a restore none has to.")
            @Default("upgrade")
            Purpose purpose,

            @Doc("Codes of problems to accept. With flag-lost, the new version may ignore environment variables"
                    + " that have an effect today.")
            List<String> allow) {
        public Parameters {
            allow = List.copyOf(allow);
            NextRelease.of(version, image, programs);
            retainedBy = retainedBy.filter(run -> !run.isEmpty());
            if (retainedBy.filter(run -> !RunIdentity.isId(run)).isPresent()) {
                throw new IllegalArgumentException(
                        "retained_by is a run as `runbook runs` lists it, not " + retainedBy.get());
            }
        }

        NextRelease next() {
            return NextRelease.of(version, image, programs);
        }
    }

    public StageEtcd() {
        super(
                "stage-etcd",
                Parameters.class,
                "Checks that the member can change to a release of etcd, and brings that to the host: pulls the"
                        + " image, or sends the programs beside those that run. The member continues as it is.");
    }

    @Override
    public List<Problem> fileProblems(Parameters parameters, Snapshots snapshots, LocalFiles files) {
        return parameters.programs().map(folder -> folder.resolve(ControlPlaneComponent.ETCD)).stream()
                .filter(server -> files.read(server).isEmpty())
                .map(server -> Problem.ofCall(
                        "no-such-file",
                        server + " does not exist or cannot be read",
                        "give the folder that the release's archive unpacks to"))
                .toList();
    }

    @Override
    public Optional<String> folder(Parameters parameters, HostFacts host) {
        return parameters
                .retainedBy()
                .flatMap(run -> NextRelease.folder(host).map(folder -> NextRelease.staging(run, folder)));
    }

    @Override
    public List<Probe> probes(Parameters parameters, HostFacts host) {
        return readiness(parameters, host).map(RaftReadiness::probes).orElse(List.of());
    }

    private static Optional<RaftReadiness> readiness(Parameters parameters, HostFacts host) {
        return RaftReadiness.of(host, parameters.next().version()).filter(_ -> parameters.purpose() == Purpose.UPGRADE);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var member = context.facts().member();
        var version = parameters.next().version();
        boolean outdated = parameters.purpose() == Purpose.UPGRADE
                && OutdatedMember.on(context.cluster(), context.host())
                        .filter(found -> found.canRun(version))
                        .isPresent();
        if (member.isPresent() && (parameters.purpose() == Purpose.RESTORE || outdated)) {
            return stage(parameters, context, member.get());
        }
        Function<ServingMember, StepPlan> plan = serving -> new UpgradePath(serving, version)
                .problem(parameters.purpose() == Purpose.DOWNGRADE)
                .or(() -> readiness(parameters, context.facts()).flatMap(readiness -> readiness.problem(context)))
                .<StepPlan>map(StepPlan.Refused::because)
                .orElseGet(() -> stage(parameters, context, serving.member()));
        return parameters.purpose() == Purpose.UPGRADE
                ? ServingMember.planUpgrade(context, version, plan)
                : ServingMember.plan(context, plan);
    }

    private StepPlan stage(Parameters parameters, StepContext context, MemberFacts member) {
        var next = parameters.next();
        if (next.isActiveOn(context.facts())) {
            return StepPlan.Planned.nothing("the member runs " + next.version() + " already");
        }
        var settings = new LostSettings(
                        context.facts(),
                        member,
                        next.release(),
                        parameters.allow().contains(LostSettings.CODE))
                .problems();
        if (settings.stream().anyMatch(Problem::isError)) {
            return new StepPlan.Refused(settings);
        }
        var actions = new Actions(context.state());
        var staged = transfer(parameters, context, member, actions);
        if (!(staged instanceof StepPlan.Planned planned)) {
            return staged;
        }
        var notes = new ArrayList<>(planned.notes());
        readiness(parameters, context.facts()).ifPresent(readiness -> {
            readiness.prepare(context, actions);
            readiness
                    .reasonForSnapshot(context)
                    .ifPresent(why ->
                            notes.add("etcd " + next.version().ofCluster() + " needs a new raft snapshot: " + why));
        });
        return new StepPlan.Planned(actions.list(), Map.of(), notes, List.of(), settings, false);
    }

    private StepPlan transfer(Parameters parameters, StepContext context, MemberFacts member, Actions actions) {
        var next = parameters.next();
        return switch (member.source()) {
            case MemberSource.StaticPod _ -> {
                var image = next.imageFor(member.image().orElse(""));
                Images.pull(context, actions, List.of(new Need.Image(ControlPlaneComponent.ETCD, image, false)));
                yield StepPlan.Planned.of(actions.list());
            }
            case MemberSource.Unit _ -> programs(parameters, context, actions);
        };
    }

    private StepPlan programs(Parameters parameters, StepContext context, Actions actions) {
        var folder = NextRelease.folder(context.facts());
        if (folder.isEmpty()) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "no-programs",
                    "it is not known which program its unit starts",
                    "upgrade it by hand"));
        }
        var staging = NextRelease.staging(context.run().id(), folder.get());
        RunFolder.ensure(actions, staging);
        var staged = new ArrayList<String>();
        for (var program : NextRelease.PROGRAMS) {
            bring(parameters, context, program, staging + "/" + program).ifPresent(action -> {
                actions.add(action);
                staged.add(program);
            });
        }
        if (!staged.contains(ControlPlaneComponent.ETCD)) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "no-programs",
                    "its member runs under systemd, and no programs of " + parameters.version() + " are "
                            + folder(parameters, context.facts())
                                    .map(path -> "in " + path)
                                    .orElse("given"),
                    "unpack the release's archive on this machine, and add -e programs=FOLDER"));
        }
        actions.add(new Await(
                new Probe.ProgramVersion(staging + "/" + ControlPlaneComponent.ETCD, parameters.version()),
                Duration.ofSeconds(20),
                Direction.FORWARD));
        return StepPlan.Planned.of(
                actions.list(),
                List.of("they will replace those in " + folder.get() + ": " + String.join(", ", staged)));
    }

    private Optional<Action> bring(Parameters parameters, StepContext context, String program, String to) {
        if (parameters.programs().isPresent()) {
            var source = parameters.programs().get().resolve(program);
            return context.files()
                    .read(source)
                    .map(file -> new TransferAction.SendFile(
                            source, to, file.size(), file.sha256(), new Attributes("0755", 0, 0)));
        }
        return folder(parameters, context.facts())
                .flatMap(path -> context.cluster().folder(context.host(), path))
                .filter(retained -> retained.names().contains(program + ".before"))
                .map(retained -> new FileAction.MovePath(retained.path() + "/" + program + ".before", to));
    }
}
