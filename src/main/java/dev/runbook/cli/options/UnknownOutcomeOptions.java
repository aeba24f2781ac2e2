package dev.runbook.cli.options;

import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which the user declares whether a command completed, if the run's journal has no result for it. */
public final class UnknownOutcomeOptions {
    private static final Pattern STEP_AND_HOST = Pattern.compile("(\\d{1,6}):(.+)");

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--assume-done",
            paramLabel = "STEP:HOST",
            description = "Assume that the command of this step completed on this host. Steps are numbered from 1.")
    List<String> done = new ArrayList<>();

    @Option(
            names = "--assume-not-done",
            paramLabel = "STEP:HOST",
            description = "Assume that the command of this step did not run on this host, or was undone manually.")
    List<String> notDone = new ArrayList<>();

    public List<UnknownOutcomeAction.UserDecision> parseDecisions() {
        var decisions = new ArrayList<UnknownOutcomeAction.UserDecision>();
        done.forEach(text -> decisions.add(parseDecision(text, true)));
        notDone.forEach(text -> decisions.add(parseDecision(text, false)));
        return decisions;
    }

    private UnknownOutcomeAction.UserDecision parseDecision(String text, boolean isDone) {
        var matcher = STEP_AND_HOST.matcher(text);
        if (!matcher.matches() || Integer.parseInt(matcher.group(1)) == 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "'" + text + "' is not in the format STEP:HOST, such as 7:etcd2 (steps are numbered from 1)");
        }
        return new UnknownOutcomeAction.UserDecision(Integer.parseInt(matcher.group(1)) - 1, matcher.group(2), isDone);
    }
}
