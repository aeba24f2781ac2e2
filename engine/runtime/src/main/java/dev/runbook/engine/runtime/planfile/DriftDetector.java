package dev.runbook.engine.runtime.planfile;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An extension that detects changes since planning to what a plugin's steps depend on. The engine itself checks the runbook, the inventory,
 * the files to upload and the requested paths. The methods must accept plans without the plugin's facts, and must not change a host.
 *
 * <p>This interface is internal, and may change in any release.
 *
 * @param <H> the facts of one host that a saved plan stores. Only stored facts are gathered again before the plan is
 *     applied. The fields share one JSON object with {@link LoginFacts} and with the fields of other plugins.
 */
public interface DriftDetector<H extends Record> {
    /** A change on a host. The engine appends "since the plan was created" to the description. */
    record HostChange(String host, String description) {}

    static Stream<DriftDetector<?>> findAll(Catalog catalog) {
        return catalog.extensions(DriftDetector.class).stream().map(detector -> (DriftDetector<?>) detector);
    }

    Class<H> hostType();

    /** Returns the plugin's facts by host, with secrets masked. */
    Map<String, H> extractMaskedFacts(Facts facts);

    /** Returns the given facts with the plugin's stored facts added. */
    Facts addStoredFacts(Facts facts, SequencedMap<String, H> stored);

    /** Returns the hashes of the plugin's facts that must not change. A saved plan stores them. */
    HostFingerprint computeFingerprint(Facts facts, String host);

    /** Returns the parts of a fingerprint whose difference does not make the plan stale. */
    Set<String> listUnstableParts(HostFingerprint before, HostFingerprint now);

    /**
     * Describes a query that a host has answered only for one of two sets of facts. The description replaces the
     * differences of the host's fingerprint, because a missing answer is not a changed fact.
     */
    Optional<String> describeMissingAnswer(Facts planned, Facts now, String host);

    /** Returns the changes that fingerprints cannot show, such as a counter that has passed a limit. */
    List<HostChange> checkFacts(Plan plan, Facts now);

    /** Queries the locked hosts for changes that the facts do not cover. Called only if the plan has plugin facts. */
    List<HostChange> checkHosts(Plan plan, NodeSet fleet);

    /** Returns the problems with files on the controller that prevent a saved plan from being applied. */
    List<Problem> checkLocalFiles(SavedPlan saved, ControllerFileAccess files);
}
