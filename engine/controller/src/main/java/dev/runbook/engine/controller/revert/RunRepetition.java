package dev.runbook.engine.controller.revert;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.LocalFileHash;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds and checks a revert that repeats an earlier run, with the same runbook files and the recorded arguments. Contacts no host.
 *
 * @param given the inventories, the unreachable hosts and the inputs from the command line. Its runbook is ignored.
 * @param derivedInputs inputs as {@code name=value} that override the recorded inputs
 * @param alternative the last part of each refusal, which explains how to do without the original runbook
 */
public record RunRepetition(
        PreviousRun earlier, RunbookLoadRequest given, List<String> derivedInputs, String alternative) {
    private static final String ALLOW = AllowedProblems.NAME + "=";

    public RunRepetition {
        derivedInputs = List.copyOf(derivedInputs);
    }

    /**
     * The inputs of the repeated runbook.
     *
     * @param unrecorded the inputs that the operator must pass again. They include optional secrets that the earlier run used.
     * @param given the names of the inputs that the operator has passed
     */
    public record Inputs(List<InputDeclaration> declared, List<InputDeclaration> unrecorded, Set<String> given) {}

    /**
     * Checks the runbook files and the names of the operator's inputs.
     *
     * @param otherInputs the names of the inputs that other runs of the revert accept
     * @return the inputs, or empty after errors in the inputs or the inventory were reported to the listener
     * @throws UsageException if a runbook file has changed, or an input is unknown
     */
    public Optional<Inputs> load(Catalog catalog, Set<String> otherInputs, PlanListener listener)
            throws UsageException {
        requireRecordedFilesUnchanged();
        var checked = new RunbookLoader(catalog).validateRunbook(buildRequest());
        if (checked.loaded().isEmpty()) {
            listener.onProblems(
                    checked.problems().stream().filter(Problem::isError).toList());
            return Optional.empty();
        }
        var runbook = checked.loaded().get().runbook();
        for (var file : runbook.includedFiles()) {
            requireRecordedContent(file.toString(), LocalFileHash.computeSha256(file));
        }
        var secrets = RunSecrets.of(earlier.events()).listSecretNames().stream()
                .flatMap(SecretResolver::streamInputNames)
                .toList();
        var unrecorded = runbook.inputs().stream()
                .filter(input -> checked.missingInputs().contains(input) || secrets.contains(input.name()))
                .toList();
        var inputs = new Inputs(runbook.inputs(), unrecorded, RunbookLoader.listInputNames(given));
        requireKnownInputs(inputs, otherInputs);
        return Optional.of(inputs);
    }

    /** After a takeover, a default must not silently replace a value that the operator has chosen for the earlier run. */
    private void requireOverriddenInputs(List<InputDeclaration> declared, String setLater) throws UsageException {
        if (earlier.findMissingPlanParts()
                .filter(RunEvent.MissingPlanParts::controller)
                .isEmpty()) {
            return;
        }
        var lost = new TreeSet<>(earlier.startEvent().call().listOverriddenInputs());
        lost.remove(setLater);
        lost.removeAll(RunbookLoader.listInputNames(given));
        derivedInputs.forEach(text -> lost.remove(text.substring(0, text.indexOf('='))));
        var options = new ArrayList<String>();
        for (var input : declared) {
            if (lost.contains(input.name())) {
                options.add(input.formatExampleOption());
            }
        }
        if (!options.isEmpty()) {
            throw new UsageException("run " + earlier.runId()
                    + " did not use the defaults of these inputs, and hosts do not store their values: "
                    + String.join(", ", lost) + ".\nRepeat this command with " + String.join(" ", options) + ". "
                    + alternative);
        }
    }

    /** Fails unless a plan comes from the recorded files, which may have been edited since {@link #load}. */
    public void requireRecordedFiles(PlanResult.PreparedPlan prepared) throws UsageException {
        for (var file : prepared.call().listRunbookHashes().entrySet()) {
            requireRecordedContent(file.getKey(), file.getValue());
        }
    }

    private void requireRecordedFilesUnchanged() throws UsageException {
        var call = earlier.startEvent().call();
        if (!Files.isRegularFile(Path.of(call.runbookFile()))) {
            throw createRefusal(
                    "the runbook " + call.runbookFile() + " does not exist on this machine",
                    "Put the original file back, and run this command again.");
        }
        var changed = LocalFileHash.findChangedRunbookFiles(call);
        if (!changed.isEmpty()) {
            throw createChangedFileRefusal(changed.getFirst());
        }
    }

    /** Compares by content, because an include of a shipped runbook has another path in another installation. */
    private void requireRecordedContent(String file, String sha256) throws UsageException {
        var recorded = earlier.startEvent().call().listRunbookHashes();
        if (recorded.containsKey(file) ? !sha256.equals(recorded.get(file)) : !recorded.containsValue(sha256)) {
            throw createChangedFileRefusal(file);
        }
    }

    private UsageException createChangedFileRefusal(String file) {
        return createRefusal(
                file + " has changed since run " + earlier.runId() + " was planned",
                "Put the original version of the file back, and run this command again.");
    }

    private void requireKnownInputs(Inputs inputs, Set<String> otherInputs) throws UsageException {
        var known = new TreeSet<>(otherInputs);
        inputs.declared().forEach(input -> known.add(input.name()));
        for (var name : inputs.given()) {
            if (!known.contains(name)) {
                throw new UsageException("the revert of run " + earlier.runId() + " has no input named \"" + name
                        + "\"; " + SpellingSuggester.buildHint(name, known));
            }
        }
    }

    /** Fails unless the operator has passed every unrecorded input, except for the input that the revert sets later. */
    public void requireUnrecordedInputs(Inputs inputs, String setLater) throws UsageException {
        requireOverriddenInputs(inputs.declared(), setLater);
        for (var input : inputs.unrecorded()) {
            if (!inputs.given().contains(input.name()) && !input.name().equals(setLater)) {
                throw new UsageException("the revert of run " + earlier.runId() + " needs the input " + input.name()
                        + ", which is not stored; repeat this command with " + input.formatExampleOption());
            }
        }
    }

    /** Returns the request for the repeated run. */
    public RunbookLoadRequest buildRequest() {
        var call = earlier.startEvent().call();
        var recorded = new RecordedArguments(call.inputs());
        var values = new ArrayList<>(recorded.listInputs());
        // The loader would warn of a second value.
        if (!AllowedProblems.listCodes(given).isEmpty()
                || derivedInputs.stream().anyMatch(text -> text.startsWith(ALLOW))) {
            values.removeIf(value -> value.text().startsWith(ALLOW));
        }
        derivedInputs.forEach(text -> values.add(new InputArgument(text, "revert")));
        values.addAll(listGivenValues());
        return buildRequest(Path.of(call.runbookFile()), values, recorded);
    }

    private RunbookLoadRequest buildRequest(Path runbook, List<InputArgument> values, RecordedArguments recorded) {
        return new RunbookLoadRequest(
                runbook,
                given.inventories(),
                values,
                recorded.findLimit(),
                recorded.toOptions(),
                given.unreachable(),
                given.environment(),
                given.sudoPassword());
    }

    /** Returns the operator's values. Every run of a revert receives all values, and takes the inputs that it declares. */
    public List<InputArgument> listGivenValues() {
        return given.values().stream()
                .map(value -> new InputArgument(value.text(), value.origin(), true))
                .toList();
    }

    /** Returns the request for a run that prepares the revert. That run does not use the recorded arguments. */
    public RunbookLoadRequest buildPreparationRequest(Path runbook, List<InputArgument> values) {
        return buildRequest(runbook, values, new RecordedArguments(Map.of()));
    }

    /** Explains why the original runbook cannot revert the run. The advice may be empty. */
    public UsageException createRefusal(String reason, String advice) {
        return new UsageException("run " + earlier.runId() + " cannot be reverted: " + reason + ".\n"
                + (advice.isEmpty() ? "" : advice + " ") + alternative);
    }
}
