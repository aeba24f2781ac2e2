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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Stores each answer of another reader in the results file, and gives the stored answers during a replay. */
record RecordingHostReader(HostReader live, ResultsFile results) implements HostReader {
    private record HostFacts(Map<String, Map<String, Object>> byHost) {}

    private record Output(Optional<CommandResult> result) {}

    private static final String CONTROLLER = "controller: ";

    /** The output of a script. {@code digest} is absent in the file of an older version. */
    private record Script(Optional<ScriptOutput> output, Optional<String> digest) {}

    private record Answer(Optional<String> text) {}

    private record Outputs(List<Output> values) {}

    private record Texts(List<String> values) {}

    /** Returns the key of {@link #readOnController} for which an entry has the given key. */
    static Optional<String> findControllerKey(String key) {
        return key.startsWith(CONTROLLER) ? Optional.of(key.substring(CONTROLLER.length())) : Optional.empty();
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
        return results.remember("facts of " + names, HostFacts.class, () -> new HostFacts(live.gatherFacts(hosts)))
                .byHost();
    }

    @Override
    public List<Optional<CommandResult>> read(List<Read> reads) {
        var commands = reads.stream()
                .map(read -> read.host().name() + ": " + read.command().argv())
                .toList();
        var outputs = results.remember(
                "reads: " + Sha256.hashText(commands.toString()),
                Outputs.class,
                () -> new Outputs(live.read(reads).stream().map(Output::new).toList()));
        return outputs.values().stream().map(Output::result).toList();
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
        if (results.isLive()) { live.announcePause();
        }
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        if (results.isLive()) {
            live.pause(duration);
        }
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
