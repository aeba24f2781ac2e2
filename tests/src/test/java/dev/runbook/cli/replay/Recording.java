package dev.runbook.cli.replay;

import dev.runbook.api.action.TransferAction;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.runtime.execute.LocalPathRewriter;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The directory of a recorded run. It contains journal.jsonl, facts.json (the hosts before the run), runbook.yml,
 * inventory.yml and snapshot.db.gz. If the snapshot contains cluster Secrets, it is replaced by store.json, which
 * describes the store that a restore would produce.
 */
public record Recording(Path directory) {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    public static Recording loadCommitted(String name) {
        return new Recording(
                CliRunner.home().resolve("tests/src/test/resources/recorded").resolve(name));
    }

    public Path runbook() {
        return directory.resolve("runbook.yml");
    }

    public Path inventory() {
        return directory.resolve("inventory.yml");
    }

    public List<RunEvent> events() throws IOException {
        return JournalFile.read(directory.resolve("journal.jsonl"));
    }

    public ClusterFacts facts() throws IOException {
        var text = Files.readString(directory.resolve("facts.json"));
        return switch (FactsFile.read("facts.json", text)) {
            case FactsFile.ParseResult.ParsedFacts(var recordedAt, var facts) -> facts;
            case FactsFile.ParseResult.ParseFailure(var problem) -> throw new AssertionError(problem.summary());
        };
    }

    /** Returns the events with the recording machine's paths relocated to the given directory. */
    public List<RunEvent> eventsRelocatedTo(Path workDirectory) throws IOException {
        var events = events();
        var files = Files.exists(directory.resolve("snapshot.db.gz"))
                ? Map.of(findSnapshotUpload(events).orElseThrow().sha256(), workDirectory.resolve("snapshot.db"))
                : Map.<String, Path>of();
        var relocation = new LocalPathRewriter(Recorder.WORK_DIRECTORY, workDirectory, files);
        return events.stream().map(relocation::rewriteLocalPaths).toList();
    }

    /** Decompresses the snapshot into the given directory. Returns empty if the recorded run has no snapshot file. */
    public Optional<Path> extractSnapshot(Path targetDirectory) throws IOException {
        var compressed = directory.resolve("snapshot.db.gz");
        if (!Files.exists(compressed)) {
            return Optional.empty();
        }
        var snapshot = targetDirectory.resolve("snapshot.db");
        try (var in = new GZIPInputStream(Files.newInputStream(compressed))) {
            Files.copy(in, snapshot);
        }
        return Optional.of(snapshot);
    }

    public Optional<RestoredKeyspaceSummary> store() throws IOException {
        var file = directory.resolve("store.json");
        return Files.exists(file)
                ? Optional.of(MAPPER.readValue(Files.readString(file), RestoredKeyspaceSummary.class))
                : Optional.empty();
    }

    public void write(List<RunEvent> events, String runbook, String inventory) throws IOException {
        Files.createDirectories(directory);
        Files.deleteIfExists(directory.resolve("journal.jsonl"));
        Files.writeString(directory.resolve("journal.jsonl"), JournalFile.serializeEvent(events));
        Files.writeString(runbook(), runbook);
        Files.writeString(inventory(), inventory);
    }

    public void writeSnapshot(Path snapshot) throws IOException {
        try (var out = new GZIPOutputStream(Files.newOutputStream(directory.resolve("snapshot.db.gz")))) {
            Files.copy(snapshot, out);
        }
    }

    public void writeStore(RestoredKeyspaceSummary store) throws IOException {
        Files.writeString(directory.resolve("store.json"), MAPPER.writeValueAsString(store) + "\n");
    }

    public static RunEvent.RunBegan startEvent(List<RunEvent> events) {
        return (RunEvent.RunBegan) events.getFirst();
    }

    public static RunPlan plan(List<RunEvent> events) {
        return events.stream()
                .filter(RunEvent.RunPlanned.class::isInstance)
                .map(event -> ((RunEvent.RunPlanned) event).plan())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the action that uploads the snapshot. */
    public static Optional<TransferAction.SendFile> findSnapshotUpload(List<RunEvent> events) {
        return plan(events).steps().stream()
                .flatMap(step -> step.actions().values().stream())
                .flatMap(List::stream)
                .filter(TransferAction.SendFile.class::isInstance)
                .map(TransferAction.SendFile.class::cast)
                .findFirst();
    }
}
