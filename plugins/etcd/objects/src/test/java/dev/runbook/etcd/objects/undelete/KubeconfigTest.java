package dev.runbook.etcd.objects.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.Config;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class KubeconfigTest {
    private static final String CONTEXTS = """
        current-context: staging
        clusters:
          - {name: staging, cluster: {server: "https://staging.invalid"}}
          - {name: prod, cluster: {server: "https://prod.invalid"}}
        contexts:
          - {name: staging, context: {cluster: staging, user: admin}}
          - {name: prod, context: {cluster: prod, user: admin}}
        """;

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream pluginErrors = new ByteArrayOutputStream();

    @Test
    void mergesFilesInKubeconfigVariable() throws IOException {
        Files.writeString(directory.resolve("token"), "from-file\n");

        var config = load("prod", "{tokenFile: token, as: viewer}");

        assertThat(config.getMasterUrl()).startsWith("https://prod.invalid");
        assertThat(config.getAutoOAuthToken()).isEqualTo("from-file");
        assertThat(config.getImpersonateUsername()).isEqualTo("viewer");
    }

    @Test
    void readsFilesNextToKubeconfig() throws IOException {
        Files.writeString(directory.resolve("token"), "\uFEFFfrom-file\r\n");
        var config = load("prod", "{tokenFile: token, client-certificate: admin.crt}");
        assertThat(config.getAutoOAuthToken()).isEqualTo("from-file");
        assertThat(config.getClientCertFile())
                .isEqualTo(directory.resolve("admin.crt").toString());
    }

    @Test
    void namesNoBreakSpaceWithoutQuotingLine() {
        assertThatThrownBy(() -> load("prod", "{token:\u00a0hunter2}"))
                .hasMessageContaining("line 1: found the invisible character U+00A0")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void rejectsUnknownContextInsteadOfUsingCurrentContext() {
        assertThatThrownBy(() -> load("prd", "{token: a}")).hasMessageContaining("no context named prd");
    }

    @Test
    void omitsContentOfInvalidKubeconfigFromErrorMessage() {
        assertThatThrownBy(() -> load("prod", "{token: hunter2, ]"))
                .hasMessageContaining("not a readable kubeconfig")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void runsCredentialPluginAgainWhenTokenHasExpired() throws IOException {
        var tokens = loadWithPlugin("""
            echo >>"$0.calls"
            echo '{"status": {"token": "'"$PREFIX$(wc -l <"$0.calls")"'", "expirationTimestamp": "2000-01-01T00:00:00Z"}}'
            """).getOauthTokenProvider();

        assertThat(List.of(tokens.getToken(), tokens.getToken())).containsExactly("token-2", "token-3");
    }

    @Test
    void usesClientCertificateOfCredentialPlugin() throws IOException {
        var config = loadWithPlugin("""
            echo '{"status": {"clientCertificateData": "cert", "clientKeyData": "key"}}'
            """);

        assertThat(Base64.getDecoder().decode(config.getClientCertData()))
                .asString()
                .isEqualTo("cert");
        assertThat(Base64.getDecoder().decode(config.getClientKeyData()))
                .asString()
                .isEqualTo("key");
    }

    @Test
    void reportsFailureOfCredentialPluginWithItsErrorOutput() {
        assertThatThrownBy(() -> loadWithPlugin("echo 'session expired' >&2; exit 1"))
                .hasMessageContaining("the credential plugin sh");
        assertThat(pluginErrors.toString(StandardCharsets.UTF_8)).isEqualTo("session expired\n");
    }

    @Test
    void describesClusterToCredentialPluginThatAsksForIt() throws IOException {
        Files.writeString(directory.resolve("ca.crt"), "pem");
        var plugin = Files.writeString(directory.resolve("plugin"), """
            echo "$KUBERNETES_EXEC_INFO" >&2
            echo '{"status": {"token": "a"}}'
            """);

        loadCluster(
                "server: 'https://prod.invalid', certificate-authority: ca.crt,"
                        + " extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: prod}}]",
                "exec: {command: sh, args: ['" + plugin + "'], provideClusterInfo: true}",
                Map.of());

        assertThat(JsonMapper.shared().readTree(pluginErrors.toByteArray()).at("/spec/cluster"))
                .isEqualTo(JsonMapper.shared().readTree("""
                    {"server": "https://prod.invalid", "certificate-authority-data": "cGVt", "config": {"audience": "prod"}}
                    """));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | api.prod.invalid | od.invalid, .api.prod.invalid, prod.invalid:443, 10.0.0.0/8, a:b
            true  | 192.0.2.1        | 10.0.0.0/8, fd00::/8
            false | api.prod.invalid | other, PROD.invalid:6443
            false | api.prod.invalid | *.invalid
            false | api.prod.invalid | *
            false | 10.1.2.3         | 10.0.0.0/8
            false | [fd00::1]        | fd00::/8
            false | 127.0.0.1        | other
            """)
    void usesProxyOfEnvironmentUnlessServerIsExcluded(boolean proxied, String host, String excluded)
            throws IOException {
        var config = loadCluster(
                "server: 'https://" + host + ":6443'",
                "",
                Map.of("https_proxy", "proxy.invalid", "NO_PROXY", excluded));

        assertThat(config.getHttpsProxy()).isEqualTo(proxied ? "http://proxy.invalid:80" : null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"socks5://proxy:1080", "https://proxy", "http://me:hunter2@proxy", "http://me:hunter2 @proxy"})
    void rejectsUnsupportedProxy(String url) {
        assertThatThrownBy(() -> loadCluster("server: 'https://prod.invalid', proxy-url: '" + url + "'", "", Map.of()))
                .hasMessageContaining("only http://HOST:PORT")
                .hasMessageNotContaining("hunter2");
    }

    private Config loadCluster(String cluster, String user, Map<String, String> environment) throws IOException {
        var file = Files.writeString(directory.resolve("kubeconfig"), """
            contexts: [{name: prod, context: {cluster: prod, user: admin}}]
            clusters: [{name: prod, cluster: {%s}}]
            users: [{name: admin, user: {%s}}]
            """.formatted(cluster, user));
        return new Kubeconfig(Optional.of(file), Optional.of("prod"), environment, Path.of(""), pluginErrors).load();
    }

    private Config loadWithPlugin(String script) throws IOException {
        var plugin = Files.writeString(directory.resolve("plugin"), script);
        return load("prod", "{exec: {command: sh, args: ['" + plugin + "'], env: [{name: PREFIX, value: token-}]}}");
    }

    private Config load(String context, String user) throws IOException {
        var contexts = Files.writeString(directory.resolve("contexts"), CONTEXTS);
        var users = Files.writeString(directory.resolve("users"), "users: [{name: admin, user: " + user + "}]");
        var environment = Map.of(
                "KUBECONFIG", contexts + ":" + directory.resolve("missing") + ":" + users, "PATH", "/usr/bin:/bin");
        return new Kubeconfig(Optional.empty(), Optional.of(context), environment, Path.of(""), pluginErrors).load();
    }
}
