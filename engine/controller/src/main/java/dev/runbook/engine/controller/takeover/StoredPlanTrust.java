package dev.runbook.engine.controller.takeover;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.LocalFileHash;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.execute.ControllerAccessFinder;
import dev.runbook.engine.runtime.execute.LocalPathRewriter;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.JournalCodec;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides how far a plan that was read from a host can be trusted. Root on that host can change the plan, and a new
 * controller has no key with which it could detect the change. Each host can therefore vouch only for itself, by
 * having the same plan. Nobody but the operator can vouch for the parts that use the controller.
 */
final class StoredPlanTrust {
    private final StoredPlan stored;
    private final RunStore store;
    private final Map<Path, Optional<String>> sha256ByFile = new HashMap<>();

    StoredPlanTrust(StoredPlan stored, RunStore store) {
        this.stored = stored;
        this.store = store;
    }

    /**
     * Returns the value of {@code --trust-plan} for a plan. The value depends on the parts that are missing, because the
     * operator has not seen them.
     */
    static String computeTrustToken(String sha256, Optional<RunEvent.MissingPlanParts> missing) {
        return missing.filter(parts -> !parts.hosts().isEmpty())
                .map(parts -> Sha256.hashText(sha256 + " without " + String.join(",", parts.hosts())))
                .orElse(sha256);
    }

    /** Returns the complete plan if this controller has planned the run, and still has that plan in its own journal. */
    Optional<StoredPlan> findInLocalJournal(NodeSet fleet) throws IOException {
        var run = stored.began().run();
        var events = store.readEventsBeforeCorruption(run);
        if (store.findUntrustedPlanDigest(run).isPresent()
                || events.size() < 2
                || !(events.get(0) instanceof RunEvent.RunBegan began)
                || !(events.get(1) instanceof RunEvent.RunPlanned first)
                || first.missing().isPresent()) {
            return Optional.empty();
        }
        var planned = first;
        int stages = stored.planned().plan().stages().size();
        for (var event : events) {
            if (event instanceof RunEvent.StagePlanned next
                    && planned.plan().stages().size() < stages) {
                planned = planned.append(next.plan(), next.review());
            }
        }
        return HostPlanFile.isStoredFormOf(stored, began, planned, RunOwnershipTransfer.listStoringHosts(fleet))
                ? Optional.of(new StoredPlan(began, planned, stored.sha256()))
                : Optional.empty();
    }

    /**
     * Describes the actions that no host vouches for, one line for each. Changes nothing. An unreachable host is not
     * listed, because its actions are checked when they have been read.
     *
     * @param files the current locations of files that the run still has to upload
     */
    List<String> listUnconfirmedActions(NodeSet fleet, List<Path> files) throws UsageException {
        var directory = store.runDirectory(stored.began().run());
        var relocation = new LocalPathRewriter(
                Path.of(stored.began().call().artifacts()), directory, PreviousRun.indexFilesBySha256(files));
        var plan = ((RunEvent.RunPlanned) relocation.rewriteLocalPaths(stored.planned())).plan();
        var finder = new ControllerAccessFinder(
                directory,
                send -> send.source().equals(relocation.files().get(send.sha256())) || isHarmlessUpload(send));
        var unconfirmedHosts =
                NodeSet.runInParallel(fleet.nodes().keySet(), host -> findWhyHostCannotVouch(fleet, host));
        var lines = new ArrayList<String>();
        unconfirmedHosts.forEach((host, where) -> {
            if (where.isPresent() && fleet.node(host).hasPersistentLockAndJournal()) {
                lines.add("before the first step, " + where.get() + ": acquire the host lock");
            }
        });
        for (var step : plan.steps()) {
            step.actions().forEach((host, actions) -> {
                var where = unconfirmedHosts.getOrDefault(
                        host, Optional.of("on " + host + ", which is not a host of the run"));
                for (var action : actions) {
                    if (WithheldAction.isWithheld(action) || WithheldAction.isOmitted(action)) {
                        continue;
                    }
                    // A plan can give a command any description, so the line shows every field.
                    where.or(() -> finder.usesController(action)
                                    ? Optional.of("on " + host + ", with the controller's files or credentials")
                                    : Optional.empty())
                            .ifPresent(place -> lines.add(
                                    step.describePosition() + ", " + place + ": " + JournalCodec.formatAction(action)));
                }
            });
        }
        return lines;
    }

    private Optional<String> findWhyHostCannotVouch(NodeSet fleet, String host) {
        if (!fleet.node(host).hasPersistentLockAndJournal()) {
            return Optional.of("on the controller");
        }
        try {
            // A different plan is not reported here, because the takeover rejects it even if the operator trusts it.
            return RunOwnershipTransfer.readStoredPlanDigest(
                                    fleet, host, stored.began().run())
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of("on " + host + ", which has no copy of the plan");
        } catch (NodeUnreachableException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the file to upload is missing, or has the content that the host already knows the hash of. */
    private boolean isHarmlessUpload(Effect.ReadsControllerFile send) {
        return !Files.exists(send.source())
                || (Files.isRegularFile(send.source())
                        && sha256ByFile
                                .computeIfAbsent(send.source(), StoredPlanTrust::tryComputeSha256)
                                .equals(Optional.of(send.sha256())));
    }

    private static Optional<String> tryComputeSha256(Path file) {
        try {
            return Optional.of(LocalFileHash.computeSha256(file));
        } catch (UsageException unreadable) {
            // The upload is then listed for the operator.
            return Optional.empty();
        }
    }
}
