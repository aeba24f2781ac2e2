package dev.runbook.engine.runtime.facts;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An extension that supplies one type of {@link PluginFacts}. The facts are gathered only if a step needs them. No
 * method may change a host.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface FactProvider {
    Class<? extends PluginFacts> type();

    /** Returns whether a step needs the facts. A plugin that guards the steps of other plugins widens this test. */
    default boolean isRequiredBy(RunbookLoadResult.LoadedRunbook loaded, Step step) {
        return step.call().requiredFacts(loaded.inputs()).contains(type());
    }

    /** Returns tasks that read large input files into a cache. They run while the engine gathers the facts. */
    Map<Path, Runnable> listPrefetchTasks(RunbookLoadRequest request, ControllerFileAccess files);

    /** Creates the gatherer for the given hosts. {@code groups} has the host names by inventory group. */
    FactGatherer createGatherer(NodeSet fleet, Map<String, List<String>> groups);

    /** Creates the gatherer for a runbook. The gatherer may leave out facts that the runbook does not need. */
    FactGatherer createGathererForRunbook(NodeSet fleet, RunbookLoadResult.LoadedRunbook loaded);

    /** Creates a gatherer whose facts can be compared with facts that were gathered earlier. */
    FactGatherer createGathererForComparison(NodeSet fleet, Facts earlier);

    /** Returns the addresses under which the other hosts know a host, as far as the facts show them. */
    List<String> listAddresses(Facts facts, String host);

    /** Returns the facts with the answers to this plugin's requests added. Paths and units are already inspected. */
    Facts gatherRequested(Facts facts, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException;

    /** A step's request for facts about one host. */
    record HostFactRequest(String host, FactRequest request) {}

    /** The hosts and local files from which requests are answered, and the time of planning. */
    record FactSources(NodeSet fleet, boolean simulated, ControllerFileAccess files, Instant now) {}

    /** Thrown when the facts that a step requested cannot be gathered, so that no plan can be built. */
    final class UnfulfilledRequestException extends Exception {
        private final transient Problem problem;

        public UnfulfilledRequestException(Problem problem, @Nullable Throwable cause) {
            super(problem.summary(), cause);
            this.problem = problem;
        }

        public Problem problem() {
            return problem;
        }
    }
}
