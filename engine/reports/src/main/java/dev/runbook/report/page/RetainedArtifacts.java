package dev.runbook.report.page;

import dev.runbook.execute.RetainedFolders;
import dev.runbook.journal.RunEvent;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.report.ActionRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a run left on its hosts and on this machine, and what it is. */
final class RetainedArtifacts {
    private static final String THIS_MACHINE = "controller";
    private static final Set<String> DONE = Set.of("done", "in place", "not undone");

    private final RunPageData data;

    private RetainedArtifacts(RunPageData data) {
        this.data = data;
    }

    /**
     * A retained file or folder.
     *
     * @param what its contents in words
     */
    record Artifact(String path, String what) {}

    static boolean any(RunPageData data) {
        return !of(data).isEmpty();
    }

    /** By place: hosts with the same ones share an entry, and a place without any is left out. */
    static Map<String, List<Artifact>> of(RunPageData data) {
        return new RetainedArtifacts(data).find();
    }

    private Map<String, List<Artifact>> find() {
        var hosts = new LinkedHashMap<List<Artifact>, List<String>>();
        if (data.events().stream().anyMatch(RunEvent.RunPlanned.class::isInstance)) {
            RetainedFolders.of(data.events()).forEach((host, folders) -> {
                var found = folders.stream().flatMap(folder -> in(folder, host)).toList();
                hosts.computeIfAbsent(found, _ -> new ArrayList<>()).add(host);
            });
        }
        var places = new LinkedHashMap<String, List<Artifact>>();
        hosts.forEach((found, on) -> places.put(String.join(", ", on), found));
        places.put(THIS_MACHINE, here());
        places.values().removeIf(List::isEmpty);
        return places;
    }

    private Stream<Artifact> in(String folder, String host) {
        var written = records(host)
                .flatMap(record ->
                        record.action() instanceof FileAction.CreateFile file ? Stream.of(file.path()) : Stream.empty())
                .toList();
        var originals = records(host)
                .flatMap(record -> original(record, folder, written).stream())
                .distinct()
                .toList();
        return originals.isEmpty() ? Stream.of(new Artifact(folder, "files of the run")) : originals.stream();
    }

    private Stream<ActionRecord> records(String host) {
        return data.history().plan().stream()
                .flatMap(step -> data.history().actions(step.index()).getOrDefault(host, List.of()).stream());
    }

    /** What an action saved or moved into the folder, unless it was moved back, or is a file that the run had written. */
    private static Optional<Artifact> original(ActionRecord record, String folder, List<String> written) {
        boolean inDoubt = record.state().equals("in doubt");
        if (record.action() instanceof EtcdDataAction.SaveSnapshot save
                && DONE.contains(record.state())
                && save.path().startsWith(folder + "/")) {
            return Optional.of(new Artifact(save.path(), "snapshot of the cluster, taken in this run"));
        }
        return inDoubt || DONE.contains(record.state())
                ? moved(record.action(), folder + "/")
                        .filter(move -> !written.contains(move.from()))
                        .map(move -> new Artifact(
                                move.to(),
                                move.from() + " from before the run"
                                        + (inDoubt ? ", unless it is still in its place" : "")))
                : Optional.empty();
    }

    private static Optional<FileAction.MovePath> moved(Action action, String inside) {
        return switch (action) {
            case FileAction.MovePath move
            when move.to().startsWith(inside) && !move.from().startsWith(inside) -> Optional.of(move);
            case FileAction.ReplaceFile edit
            when edit.kept().startsWith(inside) -> Optional.of(new FileAction.MovePath(edit.path(), edit.kept()));
            default -> Optional.empty();
        };
    }

    private List<Artifact> here() {
        return data.history().plan().stream()
                .flatMap(step -> data.history().actions(step.index()).values().stream())
                .flatMap(List::stream)
                .filter(record ->
                        record.result().filter(result -> result.succeeded()).isPresent())
                .flatMap(record -> record.action() instanceof TransferAction.StreamSnapshot snapshot
                        ? Stream.of(new Artifact(
                                snapshot.target().toString(), "snapshot of the cluster, taken in this run"))
                        : Stream.empty())
                .distinct()
                .toList();
    }
}
