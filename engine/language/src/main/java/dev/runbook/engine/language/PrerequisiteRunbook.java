package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A runbook that creates an input file for another runbook if the user does not provide the file, or sets the input
 * that {@code from_if} names. The input declaration
 * names this runbook in its {@code from} field. This runbook receives the output path in its input {@code to}, along
 * with the values of the inputs that both runbooks declare.
 *
 * @param input the input that needs the file
 * @param request the request to load the producing runbook, without the output path
 */
public record PrerequisiteRunbook(InputDeclaration input, RunbookLoadRequest request) {
    private static final String OUTPUT_INPUT_NAME = "to";

    static Optional<PrerequisiteRunbook> of(RunbookLoadRequest request, InputDeclaration input) {
        return input.from()
                .map(name -> new PrerequisiteRunbook(
                        input,
                        new RunbookLoadRequest(
                                RunbookFiles.findShippedRunbook(request.environment(), name)
                                        .orElseGet(() ->
                                                Path.of(input.position().file()).resolveSibling(name)),
                                request.inventories(),
                                request.values().stream()
                                        .map(value -> new RunbookLoadRequest.InputArgument(
                                                value.text(), value.origin(), true))
                                        .toList(),
                                request.limit(),
                                RunOptions.DEFAULT,
                                request.unreachable(),
                                request.environment(),
                                request.sudoPassword())));
    }

    /** Returns the runbook that can create a missing input file, or empty if loading failed for another reason. */
    public static Optional<PrerequisiteRunbook> findRunbookThatCreatesMissingInput(
            RunbookLoadRequest request, RunbookLoadResult.LoadFailure failed) {
        var missingInputs = failed.partialResult()
                .map(PrerequisiteRunbook::findInputsToCreate)
                .orElse(List.of());
        var errors = failed.problems().stream().filter(Problem::isError).toList();
        return missingInputs.size() == 1
                        && errors.stream().allMatch(each -> each.code().equals(RunbookInputBinder.MISSING_INPUT_CODE))
                ? of(request, missingInputs.getFirst())
                : Optional.empty();
    }

    private static List<InputDeclaration> findInputsToCreate(RunbookLoadResult.LoadedRunbook loaded) {
        var missing = RunbookLoader.findMissingInputs(loaded);
        return missing.stream().anyMatch(input -> input.mustBeProvided() && !input.needsDerivedFile(loaded.inputs()))
                ? List.of()
                : loaded.runbook().inputs().stream()
                        .filter(input -> missing.contains(input) || input.needsDerivedFile(loaded.inputs()))
                        .toList();
    }

    /** Returns the request for the calling runbook, after this runbook has created the file. */
    public RunbookLoadRequest completeRequest(RunbookLoadRequest caller, Path file) {
        var complete = caller.with(new RunbookLoadRequest.InputArgument(input.name() + "=" + file, "from"));
        return input.fromIf()
                .map(name -> complete.with(new RunbookLoadRequest.InputArgument(name + "=", "from")))
                .orElse(complete);
    }

    /**
     * Returns a request to load this runbook so that it writes its output to the given file. The calling runbook then
     * uses that file as an input.
     */
    public RunbookLoadRequest createLoadRequestWithOutputPath(Path file) {
        return request.with(new RunbookLoadRequest.InputArgument(OUTPUT_INPUT_NAME + "=" + file, "from"));
    }

    /** Returns the error, if any, that prevents this runbook from creating the input file of the calling runbook. */
    Optional<Problem> findProblem(Runbook consumer, RunbookLoader.ValidationResult checked) {
        var errors = checked.problems().stream().filter(Problem::isError).toList();
        if (!errors.isEmpty()) {
            return Optional.of(createProblem(
                    describeNameAndPurpose() + " is invalid: "
                            + errors.getFirst().summary(),
                    "run "
                            + SuggestedCommand.of("validate", request.runbook().toString())
                                    .inBackticks() + " for details"));
        }
        var inputs = checked.loaded().orElseThrow().runbook().inputs();
        if (inputs.stream().noneMatch(each -> each.name().equals(OUTPUT_INPUT_NAME))) {
            return Optional.of(createProblem(
                    describeNameAndPurpose() + " has no input named `to`",
                    "declare an input named `to` for the path of the output file"));
        }
        return inputs.stream()
                .filter(each -> each.required() && !each.name().equals(OUTPUT_INPUT_NAME))
                .filter(each ->
                        consumer.inputs().stream().noneMatch(own -> own.name().equals(each.name())))
                .findFirst()
                .map(each -> createProblem(
                        describeNameAndPurpose() + " requires input " + each.name()
                                + ", which the calling runbook does not declare",
                        "declare input " + each.name() + " in this runbook too, so that its value can be passed to "
                                + request.runbook()));
    }

    private String describeNameAndPurpose() {
        return "runbook " + request.runbook() + ", which runs first to produce input " + input.name() + ",";
    }

    private Problem createProblem(String summary, String hint) {
        return Problem.at(input.position(), "source-runbook", summary, hint);
    }
}
