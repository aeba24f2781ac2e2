package dev.runbook.cli.runs;

import dev.runbook.cli.options.ShippedFiles;
import dev.runbook.journal.RunPlan;
import dev.runbook.model.Need;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.steps.shared.EtcdVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The release of etcd that members ran before a run restarted them, as its plan would have awaited it in a rollback.
 *
 * @param image of static pods
 * @param upgraded whether the run brought a later one
 */
record EarlierRelease(String version, Optional<String> image, boolean upgraded) {
    /** Empty where the run changed no release, or members came from different ones. */
    static Optional<EarlierRelease> of(List<RunPlan.Step> steps) {
        var waits = steps.stream()
                .filter(step -> step.type().equals("upgrade-etcd"))
                .flatMap(step -> step.actions().values().stream())
                .flatMap(List::stream)
                .filter(Await.class::isInstance)
                .map(Await.class::cast)
                .toList();
        var before = versions(waits, Direction.BACKWARD);
        if (before.size() != 1 || before.equals(versions(waits, Direction.FORWARD))) {
            return Optional.empty();
        }
        var image = waits.stream()
                .flatMap(wait -> wait.probe() instanceof Probe.CanStart(var needs) ? needs.stream() : Stream.empty())
                .flatMap(need -> need instanceof Need.Image found ? Stream.of(found.name()) : Stream.empty())
                .filter(name -> name.contains(before.getFirst().toString()))
                .findFirst();
        return Optional.of(new EarlierRelease(
                before.getFirst().toString(),
                image,
                before.getFirst().isBefore(versions(waits, Direction.FORWARD).getFirst())));
    }

    private static List<EtcdVersion> versions(List<Await> waits, Direction direction) {
        return waits.stream()
                .filter(wait -> wait.direction() == direction)
                .flatMap(wait -> wait.probe() instanceof Probe.MemberRuns runs
                        ? EtcdVersion.find(runs.version()).stream()
                        : Stream.empty())
                .distinct()
                .toList();
    }

    /** The shipped one that leads back. */
    Path runbook() {
        return ShippedFiles.runbook(upgraded ? "downgrade-etcd" : "upgrade-etcd");
    }

    List<String> inputs(String run) {
        return List.of("version=" + version, image.map(name -> "image=" + name).orElse("retained_by=" + run));
    }
}
