package dev.runbook.engine.controller.runs;

import dev.runbook.api.model.SuggestedCommand;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * What the operator has passed to a resume with {@code -e}.
 *
 * @param allowed the codes of the accepted problems
 * @param variables the other arguments, in a form that can be printed
 * @param newRun the command that applies the file again, without the variables, which no journal has
 */
public record ResumeOptions(String run, List<String> allowed, List<String> variables, SuggestedCommand newRun) {
    public boolean allows(String code) {
        return allowed.contains(code);
    }

    public String suggestNewRun() {
        return newRun.inBackticks() + " with the variables of the first run";
    }

    /** Returns the same command, in backticks, with further codes. It keeps the accepted codes, which it still needs. */
    public String suggestAllowing(String... codes) {
        var all = new LinkedHashSet<>(allowed);
        all.addAll(List.of(codes));
        return SuggestedCommand.of("resume", run)
                .withInputs(variables)
                .withInputs("allow=" + String.join(",", all))
                .inBackticks();
    }
}
