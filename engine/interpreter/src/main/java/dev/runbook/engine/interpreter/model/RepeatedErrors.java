package dev.runbook.engine.interpreter.model;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;

/** Merges the errors that have one cause, such as an unsupported module that many tasks use. */
final class RepeatedErrors {
    /** The words with which {@link ProblemLog#describe} names the task and the host. */
    private static final Pattern TASK_PREFIX = Pattern.compile("(?s)^task \".*?\"( on \\S+)?: ");

    private static final int LISTED_PLACES = 3;

    private RepeatedErrors() {}

    /** Keeps the first error or difference from Ansible of each cause, and adds the other places to its summary. Other problems stay as they are. */
    static List<Problem> merge(Collection<Problem> problems) {
        var groups = new LinkedHashMap<Object, List<Problem>>();
        for (var problem : problems) {
            Object cause = (problem.isError() || problem.code().equals(ModuleReference.Difference.CODE))
                            && problem.where() instanceof Problem.ProblemLocation.FileLocation
                    ? List.of(
                            problem.code(),
                            TASK_PREFIX.matcher(problem.summary()).replaceFirst(""),
                            problem.next())
                    : problem;
            groups.computeIfAbsent(cause, _ -> new ArrayList<>()).add(problem);
        }
        return groups.values().stream().map(RepeatedErrors::summarize).toList();
    }

    private static Problem summarize(List<Problem> group) {
        var places = new LinkedHashSet<String>();
        for (var problem : group) {
            if (problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)) {
                places.add(position.file() + ":" + position.line());
            }
        }
        var first = group.getFirst();
        if (places.size() < 2) {
            return first;
        }
        var listed = places.stream().skip(1).limit(LISTED_PLACES).toList();
        int omitted = places.size() - 1 - listed.size();
        return first.withSummary(first.summary() + " (also at " + String.join(", ", listed)
                + (omitted == 0 ? "" : " and " + omitted + " more") + ")");
    }
}
