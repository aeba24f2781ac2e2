package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ApiRecording.Exchange;
import dev.runbook.cli.testing.ApiRecording.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Answers from a recording. The output of a script is valid only if the cluster would be in the recorded state, so the
 * code under test must make exactly the recorded changes between two scripts, with the same content.
 */
final class ApiReplay {
    private static final Pattern DISCOVERY = Pattern.compile("/api/v1|/apis/[^/]+(/[^/]+)?");

    private final Iterator<ApiRecording.Step> steps;
    private final String hint;
    private final List<Exchange> unused = new ArrayList<>();
    private final Map<Request, Exchange> repeatable = new HashMap<>();
    private final List<Request> unexpected = new ArrayList<>();
    private List<Exchange> recorded = List.of();

    /** The position of the latest change that has been made, among the recorded exchanges of the current script. */
    private int latestChange;

    ApiReplay(ApiRecording recording, String hint) {
        steps = recording.steps().iterator();
        this.hint = hint;
    }

    synchronized String runShell(String script) {
        requireRecordedRequests();
        assertThat(steps).as("a recording of %s%n%s", script, hint).hasNext();
        var step = steps.next();
        assertThat(script).as(hint).isEqualTo(step.script());
        recorded = step.exchanges();
        latestChange = -1;
        unused.clear();
        unused.addAll(step.exchanges());
        repeatable.clear();
        return step.output();
    }

    synchronized Exchange answer(Request request) {
        var found =
                DISCOVERY.matcher(request.uri()).matches() ? findDiscoveryDocument(request) : takeNextAnswer(request);
        if (found.isEmpty()) {
            unexpected.add(request);
        }
        // The client does not repeat a request after this status.
        return found.orElseGet(
                () -> new Exchange(request, 400, List.of(), "{\"message\": \"the request is not recorded\"}"));
    }

    /** Equal requests get their answers in the recorded order. The last answer is repeated, unless it changed the cluster. */
    private Optional<Exchange> takeNextAnswer(Request request) {
        for (var exchange : unused) {
            if (exchange.request().equals(request)) {
                unused.remove(exchange);
                repeatable.remove(request);
                if (exchange.isChange()) {
                    latestChange = Math.max(latestChange, recorded.indexOf(exchange));
                } else {
                    repeatable.put(request, exchange);
                }
                return Optional.of(exchange);
            }
        }
        return Optional.ofNullable(repeatable.get(request));
    }

    /**
     * The threads of the client race to fill its cache, so the number of these requests varies. The answer is therefore
     * the one on which the server settled after the latest change.
     */
    private Optional<Exchange> findDiscoveryDocument(Request request) {
        int found = -1;
        for (int position = 0; position < recorded.size(); position++) {
            if (recorded.get(position).request().equals(request)) {
                found = position;
            } else if (recorded.get(position).isChange() && found > latestChange) {
                break;
            }
        }
        return found < 0 ? Optional.empty() : Optional.of(recorded.get(found));
    }

    synchronized void finish() {
        requireRecordedRequests();
        assertThat(steps).as("recorded scripts that have not run%n%s", hint).isExhausted();
    }

    private void requireRecordedRequests() {
        assertThat(unexpected).as("requests that are not recorded%n%s", hint).isEmpty();
        assertThat(unused.stream().filter(Exchange::isChange).map(Exchange::request))
                .as("recorded changes that were not made%n%s", hint)
                .isEmpty();
    }
}
