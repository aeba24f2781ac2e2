package dev.runbook.engine.controller.runs;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.transport.NodeSet;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Checks that the secrets of a plan are available, and gives each host only the secrets that its actions use. */
public record RunSecrets(RunPlan plan, SupplementaryPlanData supplement) {
    /**
     * The size of a secret's checksum in bits. A 16-bit checksum misses only one in 65,536 wrong secrets, but is too
     * short to let an attacker confirm a guess.
     */
    private static final int CHECK_BITS = 16;

    private static final int CHECK_ITERATIONS = 100_000;

    public static RunSecrets of(Plan plan, RunEvent.RunInvocation call) {
        return of(plan, call.supplementaryPlanDataOrEmpty());
    }

    public static RunSecrets of(Plan plan, SupplementaryPlanData supplement) {
        return new RunSecrets(
                PlanJournalConverter.toJournalRecord(plan, plan.run().planned()).plan(), supplement);
    }

    /** Returns whether applying a saved plan needs any secret. */
    public static boolean areSecretsUsedBy(SavedPlan saved) {
        return !of(saved.plan(), saved.call()).listSecretNames().isEmpty();
    }

    /** Returns whether applying a saved plan needs a secret that does not come from the inventory. */
    public static boolean areSecretInputsUsedBy(SavedPlan saved) {
        return of(saved.plan(), saved.call()).listSecretNames().stream()
                .flatMap(SecretResolver::streamInputNames)
                .findAny()
                .isPresent();
    }

    /** Returns the secret requirements of the run that the events describe. A run without a plan has none. */
    public static RunSecrets of(List<RunEvent> events) {
        return new RunSecrets(
                JournalFile.replayPlan(events),
                RunHistory.findFirst(events, RunEvent.RunBegan.class)
                        .map(began -> began.call().supplementaryPlanDataOrEmpty())
                        .orElse(SupplementaryPlanData.NONE));
    }

    /** Returns the value for {@link SupplementaryPlanData#matchedSecrets}. */
    public static Optional<Map<String, List<String>>> findMatchedSecrets(Facts facts) {
        var byHost = new TreeMap<String, List<String>>();
        for (var query : facts.queries()) {
            query.streamMatchedSecretNames()
                    .forEach(name -> byHost.computeIfAbsent(query.host(), _ -> new ArrayList<>())
                            .add(name));
        }
        return byHost.isEmpty() ? Optional.empty() : Optional.of(byHost);
    }

    /**
     * Returns a checksum for each secret that the plan writes to a file or found in one. Other secrets have no checksum, because a
     * token may be rotated before a run is resumed.
     */
    public static Map<String, String> computeSecretChecksums(Plan plan, Secrets secrets) {
        var written = plan.steps().stream()
                .flatMap(PlannedStep::streamActions)
                .filter(action -> action.hasEffect(Effect.PathEffect.class))
                .flatMap(Action::streamSecretNames);
        var names = Stream.concat(
                        written, plan.facts().queries().stream().flatMap(AnsweredQuery::streamMatchedSecretNames))
                .filter(name -> !isNamedByInterpreter(name))
                .toList();
        var checks = new HashMap<String, String>();
        secrets.filterByName(names)
                .values()
                .forEach((name, secret) -> checks.put(
                        name, computeSecretChecksum(secret, plan.run().id())));
        return checks;
    }

    private static String computeSecretChecksum(SensitiveString secret, String run) {
        var spec = new PBEKeySpec(
                secret.reveal().toCharArray(), run.getBytes(StandardCharsets.UTF_8), CHECK_ITERATIONS, CHECK_BITS);
        try {
            return HexFormat.of()
                    .formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(spec)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2 is not available in this JVM", e);
        }
    }

    /** Throws if a secret that the plan needs is missing, or if a secret written to a file has changed. */
    public void requireSecretsForExecution(String run, Secrets secrets) throws UsageException {
        requireSecretsPresent(
                run,
                secrets,
                streamUsedAndMatchedNames(plan.streamActions()).filter(name -> !isNamedByInterpreter(name)));
        for (var name : new TreeSet<>(supplement.secretChecks().keySet())) {
            if (!computeSecretChecksum(Objects.requireNonNull(secrets.values().get(name)), run)
                    .equals(supplement.secretChecks().get(name))) {
                throw new UsageException("secret input " + name + " differs from the value that run " + run
                        + " was planned with, and the hosts must all get the same value; pass the original"
                        + " value with -e @FILE");
            }
        }
    }

    /** Returns whether only the private files of the run can provide the value of a secret. */
    private static boolean isNamedByInterpreter(String name) {
        return SecretResolver.streamInputNames(name).anyMatch(input -> input.startsWith(SecretText.DERIVED_PREFIX));
    }

    boolean usesResultsInNewestStage() {
        return new RunSecrets(new RunPlan(plan.listNewestSteps()), SupplementaryPlanData.NONE)
                .listSecretNames().stream()
                        .anyMatch(name -> isNamedByInterpreter(name) && !SecretText.isHiddenText(name));
    }

    /** Throws if a secret that the rollback commands use is missing. A rollback needs no other secrets. */
    public void requireSecretsForRollback(String run, Secrets secrets) throws UsageException {
        requireSecretsPresent(
                run,
                secrets,
                plan.streamActions()
                        .flatMap(action -> action.listUndoActions().stream())
                        .flatMap(Action::streamSecretNames));
    }

    /** Throws if the actions or probes of a saved plan need a secret that was not provided. */
    public void requireSecretsForSavedPlan(String run, Secrets secrets) throws UsageException {
        requireSecretsPresent(run, secrets, listSecretNames().stream());
        requireSecretsForExecution(run, secrets);
    }

    private static void requireSecretsPresent(String run, Secrets secrets, Stream<String> names) throws UsageException {
        var unresolved =
                names.filter(name -> !secrets.values().containsKey(name)).toList();
        var missing = unresolved.stream()
                .flatMap(SecretResolver::streamInputNames)
                .filter(name -> !secrets.values().containsKey(name))
                .distinct()
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            throw new UsageException("run " + run + " needs secret " + (missing.size() == 1 ? "input " : "inputs ")
                    + String.join(", ", missing)
                    + ", and secrets are never stored; repeat this command with -e @FILE, where the file contains `"
                    + missing.getFirst() + ": VALUE`");
        }
        if (!unresolved.isEmpty()) {
            throw new UsageException("run " + run + " needs secret " + unresolved.getFirst()
                    + ", which could not be read from the inventory; " + SecretResolver.DECRYPTION_HINT
                    + ". Alternatively, pass the value under that name with -e @FILE");
        }
    }

    /** Returns the names of the secret inputs that any action, probe or comparison of the run uses. */
    public List<String> listSecretNames() {
        var masked = supplement.probes().stream().flatMap(probe -> probe.maskedSecrets().orElse(List.of()).stream());
        return Stream.concat(streamUsedAndMatchedNames(streamAllActions()), masked)
                .distinct()
                .toList();
    }

    private Stream<String> streamUsedAndMatchedNames(Stream<Action> actions) {
        return Stream.concat(
                actions.flatMap(Action::streamSecretNames),
                supplement.matchedSecrets().orElse(Map.of()).values().stream().flatMap(List::stream));
    }

    /** Sends each host the secrets that its actions and probes use, or that its files contain. All are masked. */
    public void distribute(Secrets secrets, NodeSet fleet) {
        fleet.nodes().forEach((host, node) -> {
            var actions = Stream.concat(
                    plan.steps().stream().flatMap(step -> step.actionsOn(host).stream()),
                    supplement.probes().stream()
                            .filter(probe -> probe.host().equals(host))
                            .map(SupplementaryPlanData.RecordedProbeResult::command));
            var matched = supplement.matchedSecrets().orElse(Map.of()).getOrDefault(host, List.of());
            node.setMaskedSecrets(secrets);
            node.setSecrets(
                    secrets.filterByName(Stream.concat(actions.flatMap(Action::streamSecretNames), matched.stream())
                            .toList()));
        });
    }

    private Stream<Action> streamAllActions() {
        return Stream.of(
                        plan.streamActions(),
                        supplement.probes().stream().map(SupplementaryPlanData.RecordedProbeResult::command),
                        supplement.finalActions().stream().map(SupplementaryPlanData.FinallyAction::action))
                .flatMap(actions -> actions);
    }
}
