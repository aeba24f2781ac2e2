package dev.runbook.cli.options;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The option that provides the secret inputs of an earlier run. */
public final class SecretOptions {
    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "@FILE",
            description =
                    "A YAML file with the secret inputs of the run, which are never stored. A playbook that has stopped also accepts new values of variables. Can be repeated.")
    List<String> secretValues = new ArrayList<>();

    /** Returns the arguments that may set variables, as opposed to those that only accept a problem. */
    public List<RunbookLoadRequest.InputArgument> listVariables(CommandEnvironment environment) {
        var request = buildRequest(environment);
        return request.values().stream()
                .filter(value -> !AllowedProblems.isOnlyCodes(value, request.environment()))
                .toList();
    }

    /**
     * Reads the runbook's secret inputs from the {@code -e} arguments, and reports errors and warnings to the consumer.
     */
    public Secrets loadSecrets(CommandEnvironment environment, Consumer<Problem> problems) {
        var request = buildRequest(environment);
        if (!AllowedProblems.FOR_RESUME.containsAll(AllowedProblems.listCodes(request))) {
            problems.accept(Problem.onCommandLine(
                            "unknown-input",
                            "`allow` has no effect except for " + String.join(", ", AllowedProblems.FOR_RESUME)
                                    + ", because a run keeps the inputs with which it began",
                            "to accept other problems, end this run, and pass `-e allow=CODE` to `runbook apply`")
                    .asWarning());
        }
        return RunbookLoader.loadSecrets(request.withValues(listVariables(environment)), problems);
    }

    public List<String> listAllowedProblems(CommandEnvironment environment) {
        return AllowedProblems.listCodes(buildRequest(environment)).stream()
                .map(String::valueOf)
                .toList();
    }

    private RunbookLoadRequest buildRequest(CommandEnvironment environment) {
        return RunbookTargetOptions.buildInventoryRequest(environment, List.of())
                .withValues(RunbookTargetOptions.toInputArguments(secretValues));
    }
}
