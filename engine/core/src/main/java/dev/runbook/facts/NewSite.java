package dev.runbook.facts;

import dev.runbook.model.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The hosts of a play that are to get a control plane.
 *
 * @param hosts without those of which too little is known; the problems say why
 * @param written keys of the backup's snapshot that get another value here
 * @param removed keys of it that stand for its own hosts
 */
public record NewSite(
        Map<String, NewHost> hosts, List<Problem> problems, SortedMap<String, String> written, List<String> removed) {
    public static final NewSite NONE = refused(List.of());

    /** Code of the warnings that say what is left to the operator. */
    public static final String LEFT = "left-to-do";

    public NewSite {
        hosts = Map.copyOf(hosts);
        problems = List.copyOf(problems);
        written = Collections.unmodifiableSortedMap(new TreeMap<>(written));
        removed = List.copyOf(removed);
    }

    public static NewSite refused(List<Problem> problems) {
        return new NewSite(Map.of(), problems, new TreeMap<>(), List.of());
    }

    public static Problem left(String summary, String next) {
        return Problem.ofCall(LEFT, summary, next).asWarning();
    }

    public Optional<NewHost> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }
}
