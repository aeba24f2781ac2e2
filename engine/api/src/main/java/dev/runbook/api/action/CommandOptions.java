package dev.runbook.api.action;

import dev.runbook.api.model.SecretText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The options of a user-defined command in a runbook. Unlike the commands of built-in steps, its result is reported to
 * the user.
 *
 * @param okCodes the exit statuses, or HTTP status codes, that mean success
 * @param repeatable whether the command may run again after an attempt that failed or has an unknown outcome
 * @param discardsOutput whether the output is neither stored nor reported. Later steps still get a concealed result.
 * @param request the request to send, if the command is curl
 * @param resultName the name under which the host stores the result, if later steps can use the result
 * @param concealed true after {@link Action#conceal}, and otherwise empty. Later steps can still use the result.
 * @param background true if the command only starts another command, as {@link Effect.StartsBackgroundCommand} describes
 */
public record CommandOptions(
        Map<String, SecretText> environment,
        List<Integer> okCodes,
        boolean repeatable,
        boolean discardsOutput,
        Optional<HttpRequest> request,
        Optional<String> resultName,
        Optional<Boolean> concealed,
        Optional<Boolean> background) {

    /**
     * The URL, headers and body of an HTTP request. They may contain secrets, so curl reads them from its standard
     * input.
     */
    public record HttpRequest(SecretText url, Map<String, SecretText> headers, Optional<SecretText> body) {
        /** The curl command and its fixed options. curl prints the HTTP status code after the response body. */
        public static final List<String> CURL = List.of(
                "curl",
                "-q",
                "--config",
                "-",
                "--silent",
                "--show-error",
                "--globoff",
                "--proto",
                "=http,https",
                "--write-out",
                "%{http_code}");

        public HttpRequest {
            headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
        }
    }

    public CommandOptions(
            Map<String, SecretText> environment,
            List<Integer> okCodes,
            boolean repeatable,
            boolean discardsOutput,
            Optional<HttpRequest> request,
            Optional<String> resultName) {
        this(environment, okCodes, repeatable, discardsOutput, request, resultName, Optional.empty(), Optional.empty());
    }

    public CommandOptions {
        environment = Collections.unmodifiableSortedMap(new TreeMap<>(environment));
        okCodes = List.copyOf(okCodes);
    }

    /** Creates command options that specify only environment variables and the exit statuses that mean success. */
    public static CommandOptions of(Map<String, SecretText> environment, List<Integer> okCodes) {
        return new CommandOptions(environment, okCodes, false, false, Optional.empty(), Optional.empty());
    }

    public CommandOptions withResultName(String name) {
        return new CommandOptions(
                environment, okCodes, repeatable, discardsOutput, request, Optional.of(name), concealed, background);
    }

    public CommandOptions inBackground() {
        return new CommandOptions(
                environment, okCodes, repeatable, discardsOutput, request, resultName, concealed, Optional.of(true));
    }

    CommandOptions conceal() {
        return new CommandOptions(
                environment, okCodes, repeatable, discardsOutput, request, resultName, Optional.of(true), background);
    }

    /**
     * Returns the options for the command that undoes this command. The undo command gets the same environment
     * variables and must exit with status 0.
     */
    CommandOptions toUndoOptions() {
        return new CommandOptions(
                environment,
                List.of(0),
                false,
                discardsOutput,
                Optional.empty(),
                Optional.empty(),
                concealed,
                Optional.empty());
    }

    Stream<SecretText> streamValuesThatMayContainSecrets() {
        var requestTexts = request.stream()
                .flatMap(http ->
                        Stream.of(Stream.of(http.url()), http.headers().values().stream(), http.body().stream()))
                .flatMap(texts -> texts);
        return Stream.concat(environment.values().stream(), requestTexts);
    }

    /**
     * Validates the environment variables and exit statuses that a runbook specifies for a command.
     *
     * @throws IllegalArgumentException if a variable name or an exit status is invalid
     */
    public static void validate(Map<String, SecretText> environment, List<Integer> okCodes) {
        for (var name : environment.keySet()) {
            if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
                throw new IllegalArgumentException("\"" + name + "\" is not a valid name for an environment variable");
            }
        }
        if (okCodes.isEmpty() || okCodes.stream().anyMatch(code -> code < 0 || code > 255)) {
            throw new IllegalArgumentException("`ok_codes` must list exit statuses from 0 to 255");
        }
    }
}
