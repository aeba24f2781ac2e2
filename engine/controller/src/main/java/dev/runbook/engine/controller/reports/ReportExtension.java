package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.text.StepCondenser;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds a plugin's knowledge to the general reports. A plugin declares its implementation in {@code META-INF/services}.
 * Reports show every action and probe without an extension, so all methods are optional.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface ReportExtension {

    /**
     * A value that a probe verifies.
     *
     * @param actual the different value that a failed probe found, or empty if the value is unknown
     * @param matched whether the value is known to be as predicted although the probe failed
     */
    record VerifiedValue(String label, String predicted, Optional<String> actual, boolean matched) {
        public VerifiedValue(String label, String predicted) {
            this(label, predicted, Optional.empty(), false);
        }
    }

    /** A file that an action saves for the operator, either on the controller or on the action's host. */
    record SavedFile(String path, boolean onController, String description) {}

    /** Returns the extensions of the installed plugins. */
    static Stream<ReportExtension> streamInstalled() {
        return Catalog.installed().extensions(ReportExtension.class).stream();
    }

    /** Returns the step condensers of the installed plugins. */
    static List<StepCondenser> listInstalledCondensers() {
        return streamInstalled()
                .flatMap(extension -> extension.createStepCondenser().stream())
                .toList();
    }

    /** Returns the condenser that shortens the plugin's own steps in a plan without {@code -v}. */
    Optional<StepCondenser> createStepCondenser();

    /** Returns what a plan means for the plugin's services. {@code inputs} has the run's inputs, without secrets. */
    PlanConsequences assessPlan(Plan plan, Map<String, String> inputs);

    /** Returns a new tracker for one run. Reports show the downtime of only one service: the first with a tracker. */
    Optional<DowntimeTracker> createDowntimeTracker();

    /**
     * Returns the rows that a probe adds to the verification table of an HTML report.
     *
     * @param mismatches the unexpected values by name if the probe failed, otherwise an empty map
     */
    List<VerifiedValue> listVerifiedValues(Probe probe, Map<String, String> mismatches);

    /** Returns the lines that summarize the checks of a successful run. */
    List<String> summarizeVerification(List<RunEvent> events);

    /** Returns the file that an action adds to the retained artifacts of a run. */
    Optional<SavedFile> findSavedFile(Action action);

    /**
     * Describes the effect of {@code runbook revert} on a committed run as an infinitive phrase, such as "to return to
     * the previous version". Returns empty if the plugin cannot revert the run.
     */
    Optional<String> describeRevert(FollowUpCommandSuggester run);
}
