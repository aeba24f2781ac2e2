package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PathAction;
import dev.runbook.engine.controller.reports.ActionRecord;
import dev.runbook.engine.controller.reports.ActionState;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Lists and describes the files that a run left on its hosts and on the machine that runs runbook. */
record RetainedArtifacts(RunReportData data) {
    private static final String CONTROLLER = "controller";
    private static final Set<ActionState> IN_EFFECT =
            Set.of(ActionState.DONE, ActionState.ALREADY_DONE, ActionState.UNDO_FAILED);

    record Artifact(String path, String description) {}

    /**
     * Returns the files that a run left behind, by host. Hosts with the same files share an entry, and hosts with none
     * are omitted.
     */
    static Map<String, List<Artifact>> findByHost(RunReportData data) {
        return new RetainedArtifacts(data).groupArtifactsByHost();
    }

    private Map<String, List<Artifact>> groupArtifactsByHost() {
        var hosts = new LinkedHashMap<List<Artifact>, List<String>>();

        RetainedDirectoryFinder.findRetainedDirectories(data.events()).forEach((host, directories) -> {
            var found = directories.stream()
                    .flatMap(directory -> findArtifactsInDirectory(directory, host))
                    .toList();
            hosts.computeIfAbsent(found, _ -> new ArrayList<>()).add(host);
        });
        var byLocation = new LinkedHashMap<String, List<Artifact>>();
        hosts.forEach((found, hostNames) -> byLocation.put(String.join(", ", hostNames), found));
        byLocation.put(CONTROLLER, findLocalArtifacts());
        byLocation.values().removeIf(List::isEmpty);
        return byLocation;
    }

    private Stream<Artifact> findArtifactsInDirectory(String directory, String host) {
        var written = streamActionRecords(host)
                .flatMap(record -> record.action().streamEffects(Effect.CreatesFile.class))
                .map(Effect.CreatesFile::path)
                .toList();
        var originals = streamActionRecords(host)
                .flatMap(record -> findRetainedOriginalFile(record, directory, written).stream())
                .distinct()
                .toList();
        return originals.isEmpty()
                ? Stream.of(new Artifact(directory, "files created by the run"))
                : originals.stream();
    }

    private Stream<ActionRecord> streamActionRecords(String host) {
        return data.history().plannedSteps().stream()
                .flatMap(step ->
                        data.history().getActionRecordsByHost(step.index()).getOrDefault(host, List.of()).stream());
    }

    /**
     * Returns the file that an action saved in the run's directory or moved there. Returns empty if the file was later
     * moved back, or if the run itself created the file that was moved.
     */
    private static Optional<Artifact> findRetainedOriginalFile(
            ActionRecord record, String directory, List<String> written) {
        boolean inDoubt = record.state() == ActionState.IN_DOUBT;
        var saved = streamSavedFiles(record, false)
                .filter(file -> file.path().startsWith(directory + "/"))
                .findFirst();
        if (saved.isPresent() && IN_EFFECT.contains(record.state())) {
            return saved;
        }
        return inDoubt || IN_EFFECT.contains(record.state())
                ? findActionThatMovesFileIntoDirectory(record.action(), directory + "/")
                        .filter(move -> !written.contains(move.path()))
                        .map(move -> new Artifact(
                                move.target(),
                                "the version of " + move.path() + " that existed before the run"
                                        + (inDoubt ? " (may not have been moved yet)" : "")))
                : Optional.empty();
    }

    private static Optional<Effect.MovesPath> findActionThatMovesFileIntoDirectory(
            Action action, String directoryPrefix) {
        // An installed file may have had no predecessor.
        if (action instanceof PathAction edit && !(edit.goal() instanceof PathAction.WorkFile)) {
            return edit.options()
                    .findRetainedPath()
                    .filter(path -> path.startsWith(directoryPrefix))
                    .map(path -> new Effect.MovesPath(edit.path(), path));
        }
        return action.streamEffects(Effect.MovesPath.class)
                .filter(move -> move.target().startsWith(directoryPrefix)
                        && !move.path().startsWith(directoryPrefix))
                .findFirst();
    }

    private List<Artifact> findLocalArtifacts() {
        return data.history().plannedSteps().stream()
                .flatMap(step -> data.history().getActionRecordsByHost(step.index()).values().stream())
                .flatMap(List::stream)
                .filter(record ->
                        record.result().filter(result -> result.succeeded()).isPresent())
                .flatMap(record -> streamSavedFiles(record, true))
                .distinct()
                .toList();
    }

    private static Stream<Artifact> streamSavedFiles(ActionRecord record, boolean onController) {
        return ReportExtension.streamInstalled()
                .flatMap(extension -> extension.findSavedFile(record.action()).stream())
                .filter(file -> file.onController() == onController)
                .map(file -> new Artifact(file.path(), file.description()));
    }
}
