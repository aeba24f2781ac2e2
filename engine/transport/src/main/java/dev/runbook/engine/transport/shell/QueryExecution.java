package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.shell.result.QueryResultParser;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.QueryScriptRenderer;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Executes a list of queries in one round trip. Queries of the same kind about several paths or units share one process
 * on the host. If the shared call has no answer for a query, the query is repeated on its own, which also yields the error message.
 *
 * <p>The timeout starts again with each answer, so a slow host is not taken for one that hangs.
 */
final class QueryExecution {
    /** A shared call is silent until it has all answers, so it gets the timeout once for this many paths. */
    private static final int PATHS_PER_TIMEOUT = 20;

    private final RemoteShellSession shell;
    private final Secrets secrets;
    private final Duration timeout;
    private final List<HostQuery> queries;
    private final List<Optional<QueryScriptRenderer.SharedCall>> sharedCalls;
    private final Map<Integer, HostQueryResult> results = new TreeMap<>();

    QueryExecution(RemoteShellSession shell, Secrets secrets, Duration timeout, List<HostQuery> queries) {
        this.shell = shell;
        this.secrets = secrets;
        this.timeout = timeout;
        this.queries = queries;
        this.sharedCalls = queries.stream()
                .map(query -> QueryScriptRenderer.findSharedCall(query, timeout))
                .toList();
    }

    List<HostQueryResult> run() throws ShellDisconnectedException {
        execute(groupQueries());
        execute(IntStream.range(0, queries.size())
                .filter(index -> !results.containsKey(index))
                .mapToObj(List::of)
                .toList());
        return List.copyOf(results.values());
    }

    /** Returns the indexes of the queries that each call answers. */
    private List<List<Integer>> groupQueries() {
        var calls = new ArrayList<List<Integer>>();
        var open = new HashMap<List<String>, List<Integer>>();
        for (int index = 0; index < queries.size(); index++) {
            var function = sharedCalls.get(index).map(QueryScriptRenderer.SharedCall::words);
            var call = function.map(open::get)
                    .filter(found -> found.size() < QueryScriptRenderer.MAX_PATHS_PER_CALL)
                    .orElseGet(ArrayList::new);
            if (call.isEmpty()) {
                calls.add(call);
                function.ifPresent(name -> open.put(name, call));
            }
            call.add(index);
        }
        return calls;
    }

    private void execute(List<List<Integer>> calls) throws ShellDisconnectedException {
        if (calls.isEmpty()) {
            return;
        }
        var script = new StringBuilder();
        for (var call : calls) {
            script.append(BatchScriptRenderer.renderQuery(call.getFirst(), render(call)));
        }
        shell.sendScript(script.toString());
        for (var call : calls) {
            var limit = timeout.multipliedBy(Math.ceilDiv(call.size(), PATHS_PER_TIMEOUT));
            var outcome = shell.awaitResult(call.getFirst(), Deadline.after(limit));
            if (call.size() == 1) {
                results.put(call.getFirst(), QueryResultParser.parse(queries.get(call.getFirst()), outcome));
            } else if (outcome.status() == 0) {
                addSharedResults(call, outcome);
            }
        }
    }

    private List<String> render(List<Integer> call) {
        if (call.size() > 1) {
            var words = new ArrayList<>(getSharedCall(call.getFirst()).words());
            call.forEach(index -> words.add(getSharedCall(index).subject()));
            return words;
        }
        var query = queries.get(call.getFirst());
        if (query instanceof PluginQuery plugin) {
            shell.require(plugin.call());
        }
        return QueryScriptRenderer.render(query, timeout, secrets);
    }

    private void addSharedResults(List<Integer> call, ScriptResult outcome) {
        if (queries.get(call.getFirst()) instanceof HostQuery.TextFileQuery) {
            var texts = call.stream()
                    .map(index -> (HostQuery.TextFileQuery) queries.get(index))
                    .toList();
            QueryResultParser.parseTexts(texts, outcome.collectOutput())
                    .forEach((position, result) -> results.put(call.get(position), result));
            return;
        }
        var fields = QueryResultParser.splitFields(outcome.decodeOutput());
        var answers = new HashMap<String, String>();
        for (int at = 0; at + 1 < fields.size(); at += 2) {
            answers.put(fields.get(at), fields.get(at + 1));
        }
        for (int index : call) {
            var answer = answers.get(getSharedCall(index).subject());
            if (answer != null) {
                results.put(index, QueryResultParser.parseSharedAnswer(queries.get(index), answer));
            }
        }
    }

    private QueryScriptRenderer.SharedCall getSharedCall(int index) {
        return sharedCalls.get(index).orElseThrow();
    }
}
