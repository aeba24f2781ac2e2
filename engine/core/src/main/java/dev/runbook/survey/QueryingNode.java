package dev.runbook.survey;

import dev.runbook.facts.FileFacts;
import dev.runbook.facts.PathFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node with its answers so far; each query is sent once, many in one round trip. */
final class QueryingNode {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int LARGEST_FILE = 256 * 1024;

    private final Node node;
    private final Map<Query, Answer> answers = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    QueryingNode(Node node) {
        this.node = node;
    }

    Node node() {
        return node;
    }

    void query(List<Query> queries) throws NodeUnreachable {
        var fresh = queries.stream()
                .distinct()
                .filter(query -> !answers.containsKey(query))
                .toList();
        if (fresh.isEmpty()) {
            return;
        }
        var received = node.ask(fresh, DEADLINE);
        for (int index = 0; index < fresh.size(); index++) {
            answers.put(fresh.get(index), received.get(index));
            if (received.get(index) instanceof Answer.Refused(var why)) {
                problems.add(Problem.on(node.name(), "unreadable", why, remedy(fresh.get(index))));
            }
        }
        // A link has attributes of its own, which say nothing of what it leads to.
        query(fresh.stream()
                .filter(Query.Place.class::isInstance)
                .map(query -> ((Query.Place) query).path())
                .filter(path -> !place(path).equals(path))
                .map(path -> (Query) new Query.Stat(place(path)))
                .toList());
    }

    /** Asks for something large, which is not kept. */
    Answer once(Query query) throws NodeUnreachable {
        return node.ask(List.of(query), DEADLINE).getFirst();
    }

    private static String remedy(Query query) {
        return query instanceof Query.RunningContainers
                ? "`crictl ps` must answer there for the login, or the become user; a runtime that does not run:"
                        + " `systemctl start containerd`, or CRI-O's unit, unless it is stopped to keep an old member"
                        + " away"
                : "give the login, or the become user, permission to read it on this host";
    }

    Answer answer(Query query) {
        return Optional.ofNullable(answers.get(query)).orElse(new Answer.Missing());
    }

    <A extends Answer> Optional<A> answer(Query query, Class<A> type) {
        return Optional.of(answer(query)).filter(type::isInstance).map(type::cast);
    }

    /** Returns the binaries that {@link Query.FindTool} queried by absolute path, keyed by that path. */
    Map<String, Answer.Tool> toolsByPath() {
        var tools = new HashMap<String, Answer.Tool>();
        answers.forEach((query, answer) -> {
            if (query instanceof Query.FindTool(var path, var _)
                    && path.startsWith("/")
                    && answer instanceof Answer.Tool tool) {
                tools.put(path, tool);
            }
        });
        return tools;
    }

    static List<Query> fileQueries(String path) {
        return List.of(
                text(path),
                new Query.Stat(path),
                new Query.Place(path),
                new Query.Place(path.substring(0, Math.max(1, path.lastIndexOf('/')))));
    }

    static Query text(String path) {
        return new Query.ReadText(path, LARGEST_FILE);
    }

    /** A file that {@link #fileQueries} queried. */
    Optional<FileFacts> file(String path) {
        return answer(text(path), Answer.Text.class)
                .flatMap(text -> answer(new Query.Stat(place(path)), Answer.PathInfo.class)
                        .map(info -> new FileFacts(path, text.text(), info.attributes())));
    }

    /** Where a path leads that {@link Query.Place} queried. */
    String place(String path) {
        return answer(new Query.Place(path), Answer.Place.class)
                .map(Answer.Place::path)
                .orElse(path);
    }

    /** Of all paths that {@link Query.Place} queried, those that are links, or fixed. */
    List<PathFacts> paths() {
        return answers.entrySet().stream()
                .filter(entry -> entry.getValue() instanceof Answer.Place)
                .map(entry -> {
                    var place = (Answer.Place) entry.getValue();
                    return new PathFacts(((Query.Place) entry.getKey()).path(), place.path(), place.fixed());
                })
                .filter(found ->
                        !found.place().equals(found.path()) || found.fixed().isPresent())
                .sorted(Comparator.comparing(PathFacts::path))
                .toList();
    }

    /** Those of these files that can be read; what cannot, such as a folder, is no problem. */
    List<FileFacts> readable(List<String> paths) throws NodeUnreachable {
        var queries = paths.stream().flatMap(path -> fileQueries(path).stream()).toList();
        if (queries.isEmpty()) {
            return List.of();
        }
        var received = node.ask(queries, DEADLINE);
        for (int index = 0; index < queries.size(); index++) {
            answers.put(queries.get(index), received.get(index));
        }
        query(paths.stream()
                .filter(path -> !place(path).equals(path))
                .map(path -> (Query) new Query.Stat(place(path)))
                .toList());
        return paths.stream().flatMap(path -> file(path).stream()).toList();
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }
}
