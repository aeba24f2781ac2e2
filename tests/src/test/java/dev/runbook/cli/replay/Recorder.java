package dev.runbook.cli.replay;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Records a run on a real control plane, including everything that a replay needs. */
public record Recorder(ControlPlane controlPlane) {
    /** The working directory. The path is the same on every machine, because journals contain local paths. */
    public static final Path WORK_DIRECTORY = Path.of("/tmp/runbook-recording");

    /** Records a run, and then returns the control plane to a healthy state. */
    public Recording record(RecordedRun run, Path targetDirectory) throws IOException, UsageException {
        deleteRecursively(WORK_DIRECTORY);
        Files.createDirectories(WORK_DIRECTORY);
        controlPlane.awaitSettled();
        var program = new CliRunner(WORK_DIRECTORY.resolve("state"));
        var snapshot = run.runbook().equals("backup.yml")
                ? Optional.<Path>empty()
                : Optional.of(controlPlane.backUp(
                        new CliRunner(WORK_DIRECTORY.resolve("before")),
                        WORK_DIRECTORY.resolve("snapshot.db"),
                        LoginAccount.ROOT));
        var text = buildRunbook(run);
        var runbook = text.writeTo(WORK_DIRECTORY);
        var node = run.fault().map(fault -> controlPlane.fleet().node(fault.host()));
        node.ifPresent(host -> run.fault().orElseThrow().prepare().accept(host));
        try {
            controlPlane.awaitHealthy();
            recordFacts(program);
            var input = snapshot.map(file -> "snapshot=" + file).orElse("to=" + WORK_DIRECTORY.resolve("backup.db"));
            program.run(controlPlane.applyArguments(runbook, LoginAccount.ROOT, input))
                    .expect(run.fault().isEmpty() ? ExitCode.DONE : ExitCode.ROLLED_BACK);
        } finally {
            node.ifPresent(host -> run.fault().orElseThrow().repair().accept(host));
        }
        controlPlane.awaitHealthy();
        var recording = new Recording(targetDirectory.resolve(run.name()));
        saveRecording(recording, text, snapshot);
        deleteRecursively(WORK_DIRECTORY);
        return recording;
    }

    private RunbookText buildRunbook(RecordedRun run) {
        var text = RunbookText.shipped(run.runbook());
        if (run.fault().isEmpty()) {
            return text;
        }
        // Set an additional flag so that the configuration changes on every host.
        var modified = text.replace(
                "        initial-cluster-state: existing\n",
                "        initial-cluster-state: existing\n        snapshot-count: \"9999\"\n");
        return run.fault().get().runbook().apply(modified);
    }

    private void recordFacts(CliRunner program) {
        var arguments = new ArrayList<>(List.of("facts"));
        arguments.addAll(controlPlane.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of("-o", WORK_DIRECTORY.resolve("facts.json").toString()));
        program.run(arguments).expect(ExitCode.DONE);
    }

    private void saveRecording(Recording recording, RunbookText text, Optional<Path> snapshot)
            throws IOException, UsageException {
        var store = RunStore.forDirectory(WORK_DIRECTORY.resolve("state"));
        var events = store.readEvents(store.listRuns().getFirst()).orElseThrow().stream()
                .map(Recorder::withoutInventories)
                .toList();
        recording.write(events, text.text(), buildSimulatedInventory());
        Files.copy(
                WORK_DIRECTORY.resolve("facts.json"),
                recording.directory().resolve("facts.json"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        if (snapshot.isPresent() && controlPlane.isStacked()) {
            recording.writeStore(readRestoredStore(snapshot.get()));
        } else if (snapshot.isPresent()) {
            recording.writeSnapshot(snapshot.get());
        }
    }

    private static RestoredKeyspaceSummary readRestoredStore(Path snapshot) throws IOException {
        try (var file = SnapshotFile.open(snapshot)) {
            return RestoredKeyspaceSummary.computeFromSnapshot(file);
        } catch (InvalidSnapshotException e) {
            throw new IOException("the snapshot of the recording cannot be read", e);
        }
    }

    /** Replaces the test cluster's inventory path in the event, because that inventory contains the paths of keys. */
    private static RunEvent withoutInventories(RunEvent event) {
        return event instanceof RunEvent.RunBegan began
                ? new RunEvent.RunBegan(
                        began.at(),
                        began.run(),
                        began.runbook(),
                        began.hosts(),
                        began.epoch(),
                        new RunEvent.RunInvocation(
                                began.call().runbookFile(),
                                List.of("inventory.yml"),
                                began.call().inputs(),
                                began.call().artifacts(),
                                began.call().runbookSha256(),
                                began.call().includedSha256(),
                                began.call().inventorySha256(),
                                Optional.empty(),
                                Optional.empty()),
                        Optional.empty())
                : event;
    }

    /** Returns an inventory with the same hosts and groups, but without their connection settings. */
    private String buildSimulatedInventory() throws IOException {
        var loaded = RunbookLoader.loadInventory(dev.runbook.cli.options.RunbookTargetOptions.buildInventoryRequest(
                CliRunner.createEnvironment(), List.of(controlPlane.fleet().inventory())));
        var text = new StringBuilder("all:\n  vars: {ansible_connection: simulated}\n  children:\n");
        for (var group : List.of("etcd", "kube_control_plane")) {
            text.append("    ").append(group).append(":\n      hosts:");
            var hosts = loaded.inventory().listHostsInGroup(group);
            if (hosts.isEmpty()) {
                text.append(" {}");
            }
            text.append('\n');
            for (var host : hosts) {
                text.append("        ").append(host.name()).append(": {}\n");
            }
        }
        return text.toString();
    }

    private static void deleteRecursively(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (var path : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
