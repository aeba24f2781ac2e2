package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends API requests with the kubectl of a host. The options select the kubeconfig and the server. */
record Kubectl(HostConnection host, List<String> options) {
    /** Leaves time for an overloaded host, which is slow but not down. */
    private static final int READ_SECONDS = 15;

    private static final int PROMPT_SECONDS = 3;

    /** A webhook may take 30 s, and the API server names the webhook only if the request lasts longer. */
    private static final int WRITE_SECONDS = 34;

    /** Matches a health check that has passed. kubectl quotes dozens of them around the one that has failed. */
    private static final Pattern PASSED_CHECK = Pattern.compile("\\[\\+]\\S+ ok\\\\n");

    /** The body of a response, or the error with which the request failed. */
    record Response(String body, Optional<String> error) {
        static Response parse(HostQueryResult result) {
            var fields = result instanceof HostQueryResult.TextResult(var text) ? text.split("\0", 3) : new String[0];
            if (fields.length < 3) {
                return new Response("", Optional.of("kubectl could not be run: " + result));
            }
            if (fields[1].equals("0")) {
                return new Response(fields[0], Optional.empty());
            }
            var message = fields[2].isBlank()
                    ? "kubectl timed out or was killed (exit status " + fields[1] + ")"
                    : PASSED_CHECK.matcher(fields[2]).replaceAll("").strip().replaceAll("\\s*\n\\s*", " ");
            return new Response(fields[0], Optional.of(message));
        }
    }

    /** Parses a response, or returns a missing node if the text is not JSON. */
    static JsonNode parseJson(String text) {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException notJson) {
            return JsonMapper.shared().missingNode();
        }
    }

    static final class RequestFailedException extends Exception {
        RequestFailedException(String message) {
            super(message);
        }
    }

    static String readText(JsonNode object, String pointer) {
        return object.at(pointer).asString("");
    }

    /** Returns the condition of an object that has the given type, or a missing node. */
    static JsonNode findCondition(JsonNode object, String type) {
        var conditions = object.at("/status/conditions");
        return conditions.path(conditions.findValuesAsString("type").indexOf(type));
    }

    static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /** Returns a client that bypasses the load balancer. Every API server certificate has the name "kubernetes". */
    Kubectl withServer(String url) {
        return new Kubectl(
                host,
                Stream.concat(options.stream(), Stream.of("--server=" + url, "--tls-server-name=kubernetes"))
                        .toList());
    }

    /** Returns whether the server answers a trivial request as quickly as a host with spare capacity does. */
    boolean respondsPromptly() throws NodeUnreachableException {
        return send("", PROMPT_SECONDS, List.of("get", "--raw", "/version"))
                .error()
                .isEmpty();
    }

    Response get(String path) throws NodeUnreachableException {
        return send("", READ_SECONDS, List.of("get", "--raw", path));
    }

    List<JsonNode> list(String path) throws NodeUnreachableException, RequestFailedException {
        var response = get(path);
        var items = parseJson(response.body()).get("items");
        if (items == null) {
            throw new RequestFailedException(path + ": " + response.error().orElse("the response is not a list"));
        }
        return items.valueStream().toList();
    }

    /** Prints a JSONPath template for all objects of a type. Only the result leaves the host. */
    Response project(String type, String template) throws NodeUnreachableException {
        return send("", READ_SECONDS, List.of("get", type, "-o", "jsonpath=" + template));
    }

    /** Passes a new object through authorization, admission and validation, without storing the object. */
    Response createAsDryRun(String path, String object) throws NodeUnreachableException {
        return send(object, WRITE_SECONDS, List.of("create", "--raw", path + "?dryRun=All", "-f", "-"));
    }

    private Response send(String body, int seconds, List<String> request) throws NodeUnreachableException {
        var arguments = Stream.of(List.of(body, Integer.toString(seconds)), options, request)
                .flatMap(List::stream)
                .toList();
        return Response.parse(new ServiceQuery("doctor_send_request", arguments).sendTo(host));
    }
}
