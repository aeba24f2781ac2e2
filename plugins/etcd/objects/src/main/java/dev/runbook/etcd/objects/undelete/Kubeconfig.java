package dev.runbook.etcd.objects.undelete;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects a context from kubeconfig files, as kubectl does. The client library's own selection is not used, because it
 * falls back to the current context if the requested context does not exist.
 *
 * @param file the kubeconfig file, or empty for the files in {@code KUBECONFIG} or {@code ~/.kube/config}
 * @param context the context, or empty for the current context
 * @param environment the variables of the command, which a credential plugin inherits
 * @param workingDirectory the directory of a credential plugin, and of relative paths in {@code KUBECONFIG}
 * @param pluginErrors receives the standard error of a credential plugin, such as a login prompt
 */
public record Kubeconfig(
        Optional<Path> file,
        Optional<String> context,
        Map<String, String> environment,
        Path workingDirectory,
        OutputStream pluginErrors) {

    /** Returns the Kubernetes client configuration for the selected kubeconfig context. */
    Config load() throws UndeleteException {
        var candidates = file.map(List::of).orElseGet(this::listDefaultFiles);
        var files = new LinkedHashMap<Path, io.fabric8.kubernetes.api.model.Config>();
        for (var path : candidates) {
            if (Files.exists(path)) {
                files.put(path, parse(path));
            }
        }
        if (files.isEmpty()) {
            throw new UndeleteException(
                    "no kubeconfig file exists at "
                            + candidates.stream().map(Path::toString).collect(Collectors.joining(", ")),
                    "pass --kubeconfig FILE");
        }
        var name = context.or(() -> files.values().stream()
                        .map(parsed -> Objects.requireNonNullElse(parsed.getCurrentContext(), ""))
                        .filter(current -> !current.isEmpty())
                        .findFirst())
                .orElseThrow(
                        () -> new UndeleteException("the kubeconfig has no current context", "pass --context NAME"));
        var selected = files.values().stream()
                .flatMap(parsed -> streamOrEmpty(parsed.getContexts()))
                .filter(each -> name.equals(each.getName()) && each.getContext() != null)
                .findFirst()
                .orElseThrow(() -> new UndeleteException(
                        "the kubeconfig has no context named " + name,
                        "run `kubectl config get-contexts` to list the contexts"))
                .getContext();
        var cluster = findCluster(files, selected.getCluster())
                .orElseThrow(() -> new UndeleteException(
                        "the kubeconfig does not define the cluster of context " + name,
                        "run `kubectl config view` to check the kubeconfig"));
        var proxy = ApiServerProxy.select(cluster, environment);

        var config = Config.empty();
        for (var entry : files.entrySet()) {
            var user = streamOrEmpty(entry.getValue().getUsers())
                    .filter(each -> Objects.equals(each.getName(), selected.getUser()) && each.getUser() != null)
                    .findFirst();
            if (user.isPresent()) {
                configureUser(user.get().getUser(), entry.getKey(), cluster, config);
                break;
            }
        }
        KubeConfigUtils.merge(config, name, files.values().toArray(io.fabric8.kubernetes.api.model.Config[]::new));
        config.setHttpProxy(proxy.orElse(null));
        config.setHttpsProxy(proxy.orElse(null));
        return config;
    }

    /** Returns the first definition of a cluster, with an absolute path to its CA file. */
    private static Optional<Cluster> findCluster(Map<Path, io.fabric8.kubernetes.api.model.Config> files, String name) {
        for (var entry : files.entrySet()) {
            for (var named : streamOrEmpty(entry.getValue().getClusters()).toList()) {
                var cluster = named.getCluster();
                if (cluster != null && Objects.equals(named.getName(), name)) {
                    var authority = cluster.getCertificateAuthority();
                    if (authority != null && !authority.isEmpty()) {
                        cluster.setCertificateAuthority(entry.getKey()
                                .toAbsolutePath()
                                .resolveSibling(authority)
                                .toString());
                    }
                    return Optional.of(cluster);
                }
            }
        }
        return Optional.empty();
    }

    private List<Path> listDefaultFiles() {
        var list = environment.getOrDefault("KUBECONFIG", "");
        return list.isEmpty()
                ? List.of(Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".kube", "config"))
                : Stream.of(list.split(":", -1))
                        .filter(name -> !name.isEmpty())
                        .map(workingDirectory::resolve)
                        .toList();
    }

    private static io.fabric8.kubernetes.api.model.Config parse(Path file) throws UndeleteException {
        var text = read(file, file.toString());
        // Unlike the library, this parser names the position and the cause without the line.
        var problems =
                YamlDocument.parse(file.toString(), text, YamlDialect.INVENTORY).problems();
        if (!problems.isEmpty()
                && problems.getFirst().where() instanceof Problem.ProblemLocation.FileLocation(var at)) {
            throw new UndeleteException(
                    file + " is not a readable kubeconfig file: line " + at.line() + ": "
                            + problems.getFirst().summary(),
                    problems.getFirst().next());
        }
        try {
            var parsed = KubeConfigUtils.parseConfigFromString(text);
            // With this property, the library resolves the relative paths of certificates and keys.
            streamOrEmpty(parsed.getUsers())
                    .forEach(user -> user.setAdditionalProperty(
                            "KUBERNETES_CONFIG_AUTH_INFO_FILE_KEY",
                            file.toAbsolutePath().toFile()));
            return parsed;
        } catch (RuntimeException invalid) {
            // Omit the kubeconfig parser's error message, because it can quote a line that contains a credential.
            throw new UndeleteException(
                    file + (text.isBlank() ? " is empty" : " is not a readable kubeconfig file"),
                    "run `kubectl config view --kubeconfig " + file + "` for details");
        }
    }

    static String read(Path file, String name) throws UndeleteException {
        return TextFile.read(file, name, problem -> new UndeleteException(problem.summary(), problem.next()));
    }

    /** Applies the kubeconfig user settings that the client library ignores or handles differently from kubectl. */
    private void configureUser(AuthInfo user, Path kubeconfig, Cluster cluster, Config config)
            throws UndeleteException {
        if (user.getAs() != null) {
            config.setImpersonateUsername(user.getAs());
            config.setImpersonateGroups(streamOrEmpty(user.getAsGroups()).toArray(String[]::new));
        }
        if (user.getClientKeyData() != null) {
            // Go's base64 decoder skips line breaks.
            user.setClientKeyData(user.getClientKeyData().replaceAll("[\r\n]", ""));
        }
        if (user.getTokenFile() != null) {
            var tokenFile = kubeconfig.resolveSibling(user.getTokenFile());
            user.setToken(read(tokenFile, "the tokenFile " + tokenFile + " of " + kubeconfig)
                    .strip());
        }
        if (user.getExec() != null) {
            new CredentialPlugin(user.getExec(), kubeconfig, cluster, this).configureClientCredentials(user, config);
            user.setExec(null);
        }
    }

    /** Returns a string without the environment variables, which may contain credentials. */
    @Override
    public String toString() {
        return "Kubeconfig[file=" + file + ", context=" + context + "]";
    }

    static <T> Stream<T> streamOrEmpty(@Nullable List<T> list) {
        return list == null ? Stream.empty() : list.stream();
    }
}
