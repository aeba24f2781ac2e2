package dev.runbook.steps.shared.rolling;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.config.start.FlagChanges;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.Problem;
import dev.runbook.model.action.FileAction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ConfigEdit;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.PodRestart;
import dev.runbook.steps.shared.RunFolder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a member has at its next start.
 *
 * @param release empty where it stays the same
 */
public record MemberChange(StepContext context, MemberFacts member, FlagChanges flags, Optional<NextRelease> release) {
    /** Another release, with the flags that it has under other names. */
    public static MemberChange to(NextRelease next, StepContext context, MemberFacts member) {
        return new MemberChange(
                context, member, FlagChanges.translating(member.flags(), next.release()), Optional.of(next));
    }

    /** Adds the actions around a change, and lets the change add its own. */
    @FunctionalInterface
    public interface Around {
        void add(Actions actions, PodRestart.Edit<ConfigProblem> change) throws ConfigProblem;
    }

    public StepPlan plan(Around around) {
        var actions = new Actions(context.state());
        var edit = new ConfigEdit(context, actions);
        boolean programs = release.isPresent() && member.source() instanceof MemberSource.Unit;
        if (programs
                && staging()
                        .filter(path -> actions.state().present(path + "/" + ControlPlaneComponent.ETCD))
                        .isEmpty()) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "not-staged",
                    "no step before this one brings etcd "
                            + release.orElseThrow().version() + " to this host",
                    "add a stage-etcd step for the same hosts before upgrade-etcd"));
        }
        try {
            around.add(actions, () -> {
                edit(edit);
                if (programs) {
                    place(actions, staging().orElseThrow());
                }
            });
        } catch (ConfigProblem e) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "cannot-edit",
                    "the member's configuration cannot be changed safely: " + e.getMessage(),
                    e.next().orElse("edit it by hand before the run")));
        }
        var notes = staging()
                .filter(_ -> programs)
                .map(path -> "a package manager does not know of these programs, and its next upgrade of etcd"
                        + " replaces them; those from before are retained in " + path);
        return new StepPlan.Planned(actions.list(), Map.of(), notes.stream().toList(), edit.diffs(), List.of(), false);
    }

    private Optional<String> staging() {
        return NextRelease.folder(context.facts())
                .map(folder -> NextRelease.staging(context.run().id(), folder));
    }

    private void edit(ConfigEdit edit) throws ConfigProblem {
        switch (member.source()) {
            case MemberSource.StaticPod _ ->
                edit.etcdManifest(context.facts().manifests().orElseThrow(), this::edited, flags.set());
            case MemberSource.Unit unit -> {
                if (!flags.set().isEmpty()) {
                    edit.unit(unit, flags, release.map(NextRelease::release));
                }
            }
        }
    }

    private String edited(String text) throws ConfigProblem {
        // Such a member would pass every check, and be killed by its kubelet minutes later.
        if (release.filter(next -> next.version().isBefore(new EtcdVersion(3, 5, 11)))
                        .isPresent()
                && text.contains("/livez")) {
            throw new ConfigProblem("its probes ask for /livez, which etcd serves from 3.5.11 on");
        }
        var manifest = ConfigEdit.manifestWith(text, flags);
        return release.isEmpty()
                ? manifest.text()
                : manifest.withImage(release.get().imageFor(manifest.image())).text();
    }

    private static void place(Actions actions, String staging) {
        for (var program : NextRelease.PROGRAMS) {
            var staged = staging + "/" + program;
            if (actions.state().present(staged)) {
                actions.add(new FileAction.PlaceFile(
                        staged, RunFolder.parent(staging) + "/" + program, staged + ".before"));
            }
        }
    }
}
