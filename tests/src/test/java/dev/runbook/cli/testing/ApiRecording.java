package dev.runbook.cli.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** The scripts of one test in their order, each with the requests that the code under test has sent after it. */
record ApiRecording(List<Step> steps) {
    record Step(String script, String output, List<Exchange> exchanges) {
        Step(String script, String output) {
            this(script, output, new ArrayList<>());
        }
    }

    /** A request without a body has a JSON null. */
    record Request(String method, String uri, List<String> contentType, JsonNode body) {}

    record Exchange(Request request, int status, List<String> warnings, String body) {
        boolean isChange() {
            return status < 300
                    && !request.method().equals("GET")
                    && !request.uri().contains("dryRun=");
        }
    }

    /** Lists the changes without their content and options, whose UIDs, times and order of field managers differ in each cluster. */
    Set<String> listChanges() {
        var changes = new TreeSet<String>();
        for (var step : steps) {
            for (var exchange : step.exchanges()) {
                var request = exchange.request();
                var path = request.uri().split("\\?", 2)[0];
                var name = request.body().at("/metadata/name").asString("");
                // A controller may create the default ServiceAccount of a new namespace first.
                boolean isRace = (path + "/" + name).matches(".*/serviceaccounts/default(/.*)?");
                if (exchange.isChange() && !isRace) {
                    changes.add(request.method() + " " + path + " " + name);
                }
            }
        }
        return changes;
    }
}
