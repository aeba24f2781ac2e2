package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Stores each answer of another reader in the results file, and gives the stored answers during a replay. */
record RecordingHostReader(HostReader live, ResultsFile results) implements HostReader {
    private record HostFacts(Map<String, Map<String, Object>> byHost) {}

    /**
     * The answer to one read.
     *
     * @param key see {@link FirstStageReader#toKey}. It is absent in the file of an older version.
     * @param checkAfterFailure see {@link Work#check}. It is present if the read has followed the failure of that command.
     */
    record Output(Optional<CommandResult> result, Optional<String> key, Optional<String> checkAfterFailure) {}

    private static final String CONTROLLER = "controller: ";
    private static final String FACTS = "facts of ";
    private static final String READS = "reads: ";

    /** The output of a script. {@code digest} is absent in the file of an older version. */
    private record Script(Optional<ScriptOutput> output, Optional<String> digest) {}

    private record Answer(Optional<String> text) {}

    private record Outputs(List<Output> values) {}

    private record Texts(List<String> values) {}

    /** Returns the key of {@link #readOnController} for which an entry has the given key. */
    static Optional<String> findControllerKey(String key) {
        return key.startsWith(CONTROLLER) ? Optional.of(key.substring(CONTROLLER.length())) : Optional.empty();
    }

    static String toCheckKey(Read check) {
        var command = check.command();
        return new WorkDigest(
                        List.of(check.host().name(), command.argv(), command.workingDirectory()), Optional.of(Map.of()))
                .hash();
    }

    /** Returns whether an entry is an observation of a host or of the controller, which can be repeated without an effect. */
    static boolean isObservation(String key) {
        return key.startsWith(READS)
                || findControllerKey(key)
                        .filter(own -> !own.equals(CLOCK) && !own.equals(RANDOM_SEED))
                        .isPresent();
    }

    /** Returns the answers of {@link #read} at a position, or an empty list for another entry. */
    static List<Output> readOutputs(ResultsFile file, int position) {
        var key = file.readKey(position);
        return key.startsWith(READS)
                ? file.read(position, key, Outputs.class).orElseThrow().values()
                : List.of();
    }

    /** Returns the answer of {@link #gatherFacts} at a position, or an empty map for another entry. */
    static Map<String, Map<String, Object>> readFacts(ResultsFile file, int position) {
        var key = file.readKey(position);
        return key.startsWith(FACTS)
                ? file.read(position, key, HostFacts.class).orElseThrow().byHost()
                : Map.of();
    }

    /** Returns the answer of {@link #readOnController} at a position. */
    static List<String> readTexts(ResultsFile file, int position) {
        return file.read(position, file.readKey(position), Texts.class)
                .orElseThrow()
                .values();
    }

    @Override
    public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
        var names = hosts.stream().map(InventoryHost::name).sorted().toList();
        return results.remember(FACTS + names, HostFacts.class, () -> new HostFacts(live.gatherFacts(hosts)))
                .byHost();
    }

    @Override
    public List<Optional<CommandResult>> read(List<Read> reads) {
        results.noteReads(reads);
        var commands = reads.stream()
                .map(read -> read.host().name() + ": " + read.command().argv())
                .toList();
        var outputs =
                results.remember(READS + Sha256.hashText(commands.toString()), Outputs.class, () -> readNow(reads));
        return outputs.values().stream().map(Output::result).toList();
    }

    private Outputs readNow(List<Read> reads) {
        var answers = live.read(reads).iterator();
        var outputs = new ArrayList<Output>();
        for (var read : reads) {
            outputs.add(new Output(
                    answers.next(),
                    Optional.of(FirstStageReader.toKey(read)),
                    Optional.of(read).filter(Read::followsFailure).map(RecordingHostReader::toCheckKey)));
        }
        return new Outputs(outputs);
    }

    @Override
    public void beginTask(String location, int firstStep) {
        results.setReader(new ResultsFile.Task(location, firstStep));
        live.beginTask(location, firstStep);
    }

    @Override
    public void noteSource(Path path) {
        results.noteSource(path);
    }

    @Override
    public boolean takePassedCheck(Read check) {
        return results.takePassedCheck(toCheckKey(check));
    }

    @Override
    public List<String> readOnController(String key, Supplier<List<String>> source) {
        return results.remember(CONTROLLER + key, Texts.class, () -> new Texts(live.readOnController(key, source)))
                .values();
    }

    @Override
    public List<String> orderHosts(Catalog catalog, RunbookLoadResult.LoadedRunbook loaded, List<InventoryHost> hosts) {
        var names = hosts.stream().map(InventoryHost::name).toList();
        return results.remember(
                        "order of " + names, Texts.class, () -> new Texts(live.orderHosts(catalog, loaded, hosts)))
                .values();
    }

    @Override
    public Optional<ScriptOutput> runOnController(String script, Path directory) {
        // The key leaves out the script, whose arguments may contain a new password.
        var digest = Optional.of(Sha256.hashText(script.replaceFirst("^set -- .*", "")));
        return results.remember(
                        "script in " + directory,
                        Script.class,
                        () -> new Script(live.runOnController(script, directory), digest),
                        earlier -> earlier.digest().equals(digest)
                                && earlier.output()
                                        .filter(output -> output.status() == 0)
                                        .isPresent())
                .output();
    }

    @Override
    public Optional<String> ask(String prompt, boolean echoes) {
        return results.remember("answer", Answer.class, () -> new Answer(live.ask(prompt, echoes)))
                .text();
    }

    @Override
    public boolean allowsCommands() {
        return live.allowsCommands();
    }

    @Override
    public void announcePause() {
        if (results.isLive()) {
            live.announcePause();
        }
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        if (results.isLive()) {
            live.pause(duration);
        }
    }

    @Override
    public boolean repeatsLaterRead(String location) {
        return live.repeatsLaterRead(location);
    }

    @Override
    public void noteUnstableRead() {
        live.noteUnstableRead();
    }

    @Override
    public void requireSameOutput(InventoryHost host, RunCommandAction command, String stdout) {
        live.requireSameOutput(host, command, stdout);
    }
}
