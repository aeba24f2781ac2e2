package dev.runbook.engine.language;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A read-only command that runs before planning. Its result can affect the plan.
 *
 * @param call the command, whose parameters are evaluated for each host
 */
public record ProbeDeclaration(String name, HostPattern hosts, StepInvocation<ProbeParameters> call) {
    /** The fields of a runbook's probe declaration, except for {@code hosts}. */
    public record ProbeParameters(
            @Doc("The command and its arguments. The command must not change anything.")
            List<String> argv,

            @Doc("The exit statuses that are valid results. Any other status stops planning.") @Default("[0]")
            List<Integer> okCodes,

            @Doc("Environment variables, which may contain secrets.")
            Map<String, SecretText> environment,

            @Doc("How long the command may run.") @Default("30s")
            Duration timeout,

            @Doc("The result on simulated hosts. By default, the output is empty and the exit code is the first"
                    + " value in `ok_codes`.")
            Optional<ProbeSample> sample) {
        public ProbeParameters {
            if (argv.isEmpty()) {
                throw new IllegalArgumentException("argv must not be empty");
            }
            CommandOptions.validate(environment, okCodes);
        }

        public RunCommandAction toCommand() {
            return new RunCommandAction(
                            argv, Optional.empty(), timeout, new RunCommandAction.CommandSideEffect.NoSideEffect())
                    .withOptions(CommandOptions.of(environment, okCodes));
        }

        /** Returns the result that the probe has on a simulated host. */
        public CommandResult toSimulatedResult() {
            return new CommandResult(
                    sample.flatMap(ProbeSample::code).orElse(okCodes.getFirst()),
                    sample.flatMap(ProbeSample::stdout).orElse("").stripTrailing(),
                    "",
                    false);
        }
    }

    /** The result of a probe on simulated hosts. */
    public record ProbeSample(
            @Doc("The exit status.") Optional<Integer> code,
            @Doc("The standard output.") Optional<String> stdout) {}
}
