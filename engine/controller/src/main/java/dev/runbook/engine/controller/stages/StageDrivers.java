package dev.runbook.engine.controller.stages;

import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;

/** Creates the {@link StageDriver} of a run that has begun earlier, from the files of that run. */
public final class StageDrivers {
    private StageDrivers() {}

    /**
     * Brings a new interpreter to the point that the journal of a run records. Contacts no host.
     *
     * @param inventory provides the inventories and the passwords
     * @throws ReplayException if the results are missing or the sources have changed
     */
    public static StageDriver replay(EngineContext engine, PreviousRun run, RunbookLoadRequest inventory) {
        return replay(engine, run, inventory, _ -> {});
    }

    /** Also passes the paths of {@link HostReader#noteSource} to a listener. */
    static StageDriver replay(
            EngineContext engine, PreviousRun run, RunbookLoadRequest inventory, Consumer<Path> sourceListener) {
        var path = engine.store().resultsPath(run.runId());
        if (!Files.exists(path)) {
            throw new ReplayException("the results of the earlier tasks are not on this machine");
        }
        Runnable release = () -> {};
        try {
            var results = ResultsFile.open(path);
            release = results::close;
            results.setSourceListener(sourceListener);
            results.replayUpTo(run.state().resultsLength());
            var sources = Correction.readSources(
                    results, Correction.findHeader(results, run.state().resultsLength()));
            var request = sources.toRequest(inventory, run.secrets());
            var driver = create(engine, request, sources.load(engine.catalog(), request), sources, results);
            release = driver::close;
            driver.rewindTo(run.state());
            release = () -> {};
            return driver;
        } catch (IOException | UncheckedIOException e) {
            throw new ReplayException("cannot read " + path + ": " + e.getMessage());
        } catch (JacksonException e) {
            // The message of the parser may quote a secret.
            throw new ReplayException("another version of runbook has written " + path);
        } finally {
            release.run();
        }
    }

    /**
     * Returns a driver that repeats the reads of a saved plan. The run has one stage, and asks for no other.
     *
     * @throws ReplayException if the sources are missing or have changed
     */
    public static StageDriver reloadSavedPlan(EngineContext engine, PreviousRun run) {
        try {
            var sources = ReadGuard.readSources(engine.store(), run.runId())
                    .orElseThrow(() -> new ReplayException("this machine has no record of the tasks of the run"));
            var request = sources.toRequest(run.inventory(), run.secrets());
            var driver = create(engine, request, sources.load(engine.catalog(), request), sources, new ResultsFile());
            driver.setSavedSources(sources);
            return driver;
        } catch (IOException | UncheckedIOException | JacksonException _) {
            throw new ReplayException("cannot read " + engine.store().readsPath(run.runId()));
        }
    }

    static StageDriver create(
            EngineContext engine,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            RunSources sources,
            ResultsFile results) {
        return new StageDriver(
                engine,
                request,
                loaded,
                sources.run(),
                new HostFactGatherer(),
                false,
                results,
                sources.toInheritedHandlers());
    }
}
