package dev.runbook.etcd.objects.undelete;

import com.google.common.base.Strings;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HashMap;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DefaultExecutor;
import org.apache.commons.exec.ExecuteWatchdog;
import org.apache.commons.exec.PumpStreamHandler;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the exec credential plugin of a kubeconfig user. The client library's implementation is not used, because it
 * mixes the plugin's standard error into the credential, hides login prompts, and ignores failures.
 */
final class CredentialPlugin {
    /** The timeout of a credential plugin, which is long enough for the user to log in with a browser. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RENEWAL_MARGIN = Duration.ofSeconds(10);

    private final ExecConfig exec;
    private final Path kubeconfig;
    private final Cluster cluster;
    private final Kubeconfig settings;
    private JsonNode credential = MissingNode.getInstance();
    private Instant expiry = Instant.MAX;

    CredentialPlugin(ExecConfig exec, Path kubeconfig, Cluster cluster, Kubeconfig settings) {
        this.settings = settings;
        this.exec = exec;
        this.kubeconfig = kubeconfig;
        this.cluster = cluster;
    }

    /**
     * Runs the exec credential plugin and configures the Kubernetes client with the result. A token is renewed when it
     * expires.
     */
    synchronized void configureClientCredentials(AuthInfo user, Config config) throws UndeleteException {
        runPluginCommand();
        if (hasCredential("clientCertificateData")) {
            user.setClientCertificateData(encodePemAsBase64(credential.path("clientCertificateData")));
            user.setClientKeyData(encodePemAsBase64(credential.path("clientKeyData")));
        }
        if (hasCredential("token")) {
            config.setOauthTokenProvider(this::getToken);
        }
    }

    private boolean hasCredential(String field) {
        return !credential.path(field).asString("").isEmpty();
    }

    private static String encodePemAsBase64(JsonNode pem) {
        return Base64.getEncoder().encodeToString(pem.asString("").getBytes(StandardCharsets.UTF_8));
    }

    private synchronized String getToken() {
        if (Instant.now().plus(RENEWAL_MARGIN).isAfter(expiry)) {
            try {
                runPluginCommand();
            } catch (UndeleteException e) {
                throw new UncheckedIOException(e);
            }
        }
        return credential.path("token").asString("");
    }

    private void runPluginCommand() throws UndeleteException {
        var executable = String.valueOf(exec.getCommand());
        var command = new CommandLine(
                executable.contains("/")
                        ? kubeconfig.toAbsolutePath().resolveSibling(executable).toString()
                        : executable);
        Kubeconfig.streamOrEmpty(exec.getArgs()).forEach(argument -> command.addArgument(argument, false));
        var output = new ByteArrayOutputStream();
        var executor = DefaultExecutor.builder()
                .setWorkingDirectory(settings.workingDirectory().toAbsolutePath())
                .setExecuteStreamHandler(new PumpStreamHandler(output, settings.pluginErrors()))
                .get();
        executor.setWatchdog(ExecuteWatchdog.builder().setTimeout(TIMEOUT).get());
        try {
            var environment = new HashMap<>(settings.environment());
            Kubeconfig.streamOrEmpty(exec.getEnv())
                    .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
            environment.put("KUBERNETES_EXEC_INFO", createRequest().toString());
            executor.execute(command, environment);
            credential = JsonMapper.shared().readTree(output.toByteArray()).path("status");
            expiry = credential.hasNonNull("expirationTimestamp")
                    ? Instant.parse(credential.path("expirationTimestamp").asString(""))
                    : Instant.MAX;
        } catch (IOException e) {
            throw createPluginException(describePlugin() + " failed: " + e.getMessage());
        } catch (JacksonException | DateTimeParseException invalid) {
            // Omit the JSON parser's error message, because it can contain the credential.
            throw createPluginException(describePlugin() + " did not print a valid ExecCredential");
        }
        if (!hasCredential("token") && !hasCredential("clientCertificateData")) {
            throw createPluginException(describePlugin() + " printed neither a token nor a certificate");
        }
    }

    private JsonNode createRequest() throws IOException {
        var request = JsonMapper.shared()
                .createObjectNode()
                .put("apiVersion", exec.getApiVersion())
                .put("kind", "ExecCredential");
        var spec = request.putObject("spec").put("interactive", false);
        if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
            spec.set("cluster", createClusterInfo());
        }
        return request;
    }

    /** Returns the {@code Cluster} of client.authentication.k8s.io, which has most fields of a kubeconfig's cluster. */
    private JsonNode createClusterInfo() throws IOException {
        var info = JsonMapper.shared().readValue(Serialization.asJson(cluster), ObjectNode.class);
        for (var extension : info.path("extensions")) {
            if (extension.path("name").asString("").equals("client.authentication.k8s.io/exec")) {
                info.set("config", extension.get("extension"));
            }
        }
        if (!Strings.isNullOrEmpty(cluster.getCertificateAuthority())) {
            var pem = Files.readAllBytes(Path.of(cluster.getCertificateAuthority()));
            info.put("certificate-authority-data", Base64.getEncoder().encodeToString(pem));
        }
        info.remove("certificate-authority");
        info.remove("extensions");
        return info;
    }

    private String describePlugin() {
        return "the credential plugin " + exec.getCommand() + " in " + kubeconfig;
    }

    private UndeleteException createPluginException(String problem) {
        return new UndeleteException(problem, "check that `kubectl get namespaces` works with this kubeconfig");
    }
}
