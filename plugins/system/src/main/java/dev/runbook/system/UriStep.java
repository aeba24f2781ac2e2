package dev.runbook.system;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends an HTTP request from the host with curl. */
public final class UriStep extends AbstractStepType<UriStep.Parameters> {
    /** The parameters of the uri step, which are named as in Ansible. */
    public record Parameters(
            @Doc("The http or https URL, which may contain secrets.")
            SecretText url,

            @Doc("The request method.") @Default("GET") String method,

            @Doc("The request headers, whose values may contain secrets.")
            Map<String, SecretText> headers,

            @Doc("The request body, which may contain secrets. The default Content-Type is application/json.")
            Optional<SecretText> body,

            @Doc("The status codes that mean success.") @Default("[200, 201, 202, 204]")
            List<Integer> statusCode,

            @Doc("CA certificate file on the host that is used to verify the server. Defaults to the system trust"
                    + " store.")
            Optional<String> caPath,

            @Doc("Client certificate file on the host.") Optional<String> clientCert,

            @Doc("Private key file of the client certificate.")
            Optional<String> clientKey,

            @Doc("A Unix socket on the host to connect to in place of the server in `url`.")
            Optional<String> unixSocket,

            @Doc("Whether to follow redirects.") @Default("false")
            boolean followRedirects,

            @Doc("Whether the server must have a certificate that the host trusts.") @Default("true")
            boolean validateCerts,

            @Doc("Whether to use the proxy that the environment names.") @Default("true")
            boolean useProxy,

            @Doc(CommandSettings.ENVIRONMENT_DOC) Map<String, SecretText> environment,

            @Doc(CommandSettings.NO_LOG_DOC) @Default("false")
            boolean noLog) {
        public Parameters {
            boolean startsWithSecret = url.parts().getFirst().secret();
            if (!startsWithSecret && !url.toString().matches("https?://.+")) {
                throw new IllegalArgumentException("url must start with http:// or https://");
            }
            if (!method.matches("[A-Z]+")) {
                throw new IllegalArgumentException("method must be an HTTP method in upper case, such as POST");
            }
            CommandSettings.validateHeaders(headers);
            if (statusCode.isEmpty() || statusCode.stream().anyMatch(code -> code < 200 || code > 599)) {
                throw new IllegalArgumentException("status_code must list HTTP status codes from 200 to 599");
            }
            CommandOptions.validate(environment, List.of(0));
        }
    }

    public UriStep() {
        super(
                "uri",
                Parameters.class,
                "Sends an HTTP request from the host, which needs curl. A rollback does not undo the request, and"
                        + " `resume` may send it again. The step timeout limits each attempt (default 30s).");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHECKS);
    }

    @Override
    public boolean canContinueAfterFailure(RawStepParameter parameters) {
        return true;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return StepPlan.PlannedActions.of(
                List.of(createRequest(parameters, context.timeoutOrDefault(Duration.ofSeconds(30)), List.of())));
    }

    /** Returns the action that sends the request, with {@code curlOptions} after the options that the parameters select. */
    public static RunCommandAction createRequest(Parameters parameters, Duration timeout, List<String> curlOptions) {
        var headers = new HashMap<>(parameters.headers());
        if (parameters.body().isPresent() && headers.keySet().stream().noneMatch("Content-Type"::equalsIgnoreCase)) {
            headers.put("Content-Type", SecretText.of("application/json"));
        }
        // Some servers answer a request that may have a body, but has no length, with status 411 (RFC 9110, 8.6).
        if (parameters.body().isEmpty()
                && List.of("POST", "PUT", "PATCH").contains(parameters.method())
                && headers.keySet().stream().noneMatch("Content-Length"::equalsIgnoreCase)) {
            headers.put("Content-Length", SecretText.of("0"));
        }
        var options = new CommandOptions(
                parameters.environment(),
                parameters.statusCode(),
                true,
                parameters.noLog(),
                Optional.of(new CommandOptions.HttpRequest(parameters.url(), headers, parameters.body())),
                Optional.empty());
        var argv = buildArguments(parameters);
        argv.addAll(curlOptions);
        return new RunCommandAction(
                argv,
                Optional.empty(),
                timeout,
                new RunCommandAction.CommandSideEffect.NoSideEffect(),
                Optional.of("send " + parameters.method() + " "
                        + SecretMasker.maskSecrets(parameters.url().toString())),
                Optional.of(options));
    }

    private static List<String> buildArguments(Parameters parameters) {
        var argv = new ArrayList<>(CommandOptions.HttpRequest.CURL);
        // Use --head for HEAD requests, because with --request HEAD, curl would wait for a response body.
        argv.addAll(parameters.method().equals("HEAD") ? List.of("--head") : List.of("--request", parameters.method()));
        if (parameters.followRedirects()) {
            argv.addAll(List.of("--location", "--proto-redir", "=http,https"));
        }
        if (!parameters.validateCerts()) {
            argv.add("--insecure");
        }
        if (!parameters.useProxy()) {
            argv.addAll(List.of("--noproxy", "*"));
        }
        parameters.caPath().ifPresent(path -> argv.addAll(List.of("--cacert", path)));
        parameters.clientCert().ifPresent(path -> argv.addAll(List.of("--cert", path)));
        parameters.clientKey().ifPresent(path -> argv.addAll(List.of("--key", path)));
        parameters.unixSocket().ifPresent(path -> argv.addAll(List.of("--unix-socket", path)));
        return argv;
    }
}
