package dev.runbook.engine.interpreter.model;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.MissingValueException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the errors and warnings of a playbook until the engine takes them. */
public final class ProblemLog {
    private static final Pattern SEARCH_IN_MESSAGE = Pattern.compile(
            "\\bin +\\(?[\\w.]+(\\.msg\\b|\\[.msg.])|(\\.msg|\\[.msg.])(\\.|[^(]* (==|!=|is (not )?(search|match|regex|contains)))");

    private final ForecastLimits limits;
    private final Set<Problem> problems = new LinkedHashSet<>();
    private final Set<List<Object>> reported = new HashSet<>();
    private final Set<Problem> delivered = new HashSet<>();

    /** The warnings of differences that the plan has shown. A run shares this set with its forecast. */
    private final Set<Problem> announcedDifferences;

    private final Set<Problem> differences = new LinkedHashSet<>();

    public ProblemLog(ForecastLimits limits, Set<Problem> announcedDifferences) {
        this.limits = limits;
        this.announcedDifferences = announcedDifferences;
    }

    /** Warns that a construct does not work as in Ansible. The places with the same warning are listed together. */
    public void warnOfDifference(SourcePosition position, String summary, String hint) {
        // The source line may have a password.
        var place = new SourcePosition(position.file(), position.line(), position.column(), position.length(), "");
        differences.add(Problem.at(place, ModuleReference.Difference.CODE, summary, hint)
                .asWarning());
    }

    /** Like {@link #takeNew}, and adds the warnings of differences that have not been shown yet. */
    public List<Problem> takeNewWithDifferences() {
        var all = new ArrayList<>(takeNew());
        differences.removeAll(announcedDifferences);
        announcedDifferences.addAll(differences);
        all.addAll(RepeatedErrors.merge(differences));
        return all;
    }

    public void add(Problem problem) {
        problems.add(problem);
    }

    /** Reports a problem once, for the first host and item that have it. */
    public void report(Problem problem) {
        if (!problem.code().equals(Refusals.FOLLOW_ON)
                && reported.add(List.of(problem.where(), problem.code(), problem.severity()))) {
            problems.add(problem);
        }
    }

    /** Runs a part of the playbook. Its failure is reported, so that one plan lists all problems. */
    public void reportFailures(YamlValue source, Runnable work) {
        try {
            work.run();
        } catch (JinjaException e) {
            report(ExpressionErrors.translate(e, "", "expression-failed", source.position()));
        } catch (IllegalArgumentException e) {
            report(Problem.at(source.position(), "invalid-value", String.valueOf(e.getMessage()), ""));
        } catch (MissingValueException e) {
            if (e.isPending()) {
                report(Problem.at(
                        source.position(),
                        "ansible-construct",
                        "using " + e.subject() + " here is not supported",
                        "store the value with `set_fact` first"));
            } else {
                limits.noteEstimate();
                limits.noteUnknownHosts();
                report(Problem.at(
                                source.position(),
                                "incomplete-forecast",
                                "the plan cannot show or check this part, because it needs " + e.subject(),
                                "")
                        .asWarning());
            }
        }
    }

    public static Problem describe(JinjaException failure, Task task, String host, Concealment concealment) {
        // The name of a variable is no value, so only the source line has to be hidden.
        boolean quotesOnlyName =
                concealment != Concealment.NONE && failure.undefinedVariable().isPresent();
        var needed = quotesOnlyName ? Concealment.FILE_CONTENT : concealment;
        var problem = needed.applyTo(ExpressionErrors.translate(
                failure, "", "expression-failed", task.own().position()));
        return problem.withSummary(
                "task \"" + task.describe() + "\"" + (host.isEmpty() ? "" : " on " + host) + ": " + problem.summary());
    }

    /** Warns of the keywords of a play, a block or a task that Ansible would act on. */
    public void warnAboutKeywordsWithoutEffect(Task task) {
        for (var entry : task.own().entries()) {
            var reason = switch (entry.name()) {
                case "max_fail_percentage" -> "a failure that nothing handles ends the run on all hosts";
                case "ignore_unreachable" -> "an unreachable host stops the run, unless --unreachable names the host";
                case "strategy" -> "the hosts run the tasks together, as with the strategy `linear`";
                case "debugger" -> "there is no debugger";
                default -> "";
            };
            if (!reason.isEmpty()
                    && !String.valueOf(entry.value().toJavaValue()).matches("0|false|never|(.*\\.|mitogen_)?linear")) {
                warnOfDifference(entry.key().position(), "`" + entry.name() + "` has no effect, because " + reason, "");
            }
        }
    }

    /** Warns of the conditions that search the message of a failure, because only the run can tell whether that works. */
    public void warnAboutTestsOfMessages(Task task, ModuleSyntax syntax) {
        var conditions = new ArrayList<YamlValue>();
        Stream.of("when", "changed_when", "failed_when", "until")
                .forEach(keyword -> task.find(keyword).ifPresent(conditions::add));
        if (task.getCall().value() instanceof YamlValue.Mapping arguments) {
            syntax.conditions().forEach(name -> Task.find(arguments, name).ifPresent(conditions::add));
        }
        if (conditions.stream()
                .flatMap(YamlValue::streamScalars)
                .anyMatch(text -> SEARCH_IN_MESSAGE.matcher(text.text()).find())) {
            warnOfDifference(
                    task.own().position(),
                    "the condition tests `msg`. If a failure has other words than in Ansible and lacks the text, the run fails here",
                    "test `failed`, `rc`, `stderr` or `status` instead");
        }
    }

    public boolean hasErrors() {
        return problems.stream().anyMatch(Problem::isError);
    }

    /** Returns whether something has been refused since the engine last heard from the interpreter. */
    public boolean hasNewErrors() {
        return problems.stream().anyMatch(problem -> problem.isError() && !delivered.contains(problem));
    }

    /** Returns the problems that the engine does not have yet. */
    public List<Problem> takeNew() {
        var added = new ArrayList<>(problems);
        added.removeAll(delivered);
        delivered.addAll(added);
        return RepeatedErrors.merge(added);
    }
}
