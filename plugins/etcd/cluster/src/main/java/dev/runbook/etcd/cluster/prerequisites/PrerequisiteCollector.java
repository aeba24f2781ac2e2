package dev.runbook.etcd.cluster.prerequisites;

import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the files, images and other prerequisites that the control plane components on a host need to start. A
 * shared prerequisite is listed once per component.
 */
public final class PrerequisiteCollector {
    private final SequencedSet<StartupRequirement> all = new LinkedHashSet<>();

    /** Matches the file paths in a kubeconfig or in the kubelet configuration. */
    private static final Pattern FILE_REFERENCE =
            Pattern.compile("(?m)^\\s*(?:- )?(?:client-certificate|client-key|certificate-authority"
                    + "|clientCAFile|tlsCertFile|tlsPrivateKeyFile):\\s*[\"']?(/[^\"'\\s#]+)");

    private final SequencedMap<StartupRequirement, String> keys = new LinkedHashMap<>();
    /** The kubeconfigs that the components use. Each may refer to other required files, such as certificates. */
    private final List<Kubeconfig> kubeconfigs = new ArrayList<>();

    private final Map<String, List<FilePathFlags.CommandLineFlag>> flags = new HashMap<>();

    /** The paths of the API servers' EncryptionConfigurations, which may refer to the sockets of KMS plugins. */
    private final List<String> encryptionConfigurations = new ArrayList<>();

    /**
     * A kubeconfig that a component uses. {@code toHostPath} maps a path in the kubeconfig to the path on the host, if
     * there is one.
     */
    public record Kubeconfig(
            String component, String path, Optional<String> user, Function<String, Optional<String>> toHostPath) {}

    public static Stream<String> findReferencedFiles(String configuration) {
        return FILE_REFERENCE.matcher(configuration).results().map(named -> named.group(1));
    }

    public void addRequirement(StartupRequirement requirement) {
        all.add(requirement);
    }

    public void addPath(
            String component, StartupRequirement.RequiredFileType kind, String path, Optional<String> user) {
        all.add(new StartupRequirement.RequiredPath(component, kind, path, user));
    }

    void addPrivateKey(String component, String path, Optional<String> user, String certificate) {
        var requirement =
                new StartupRequirement.RequiredPath(component, StartupRequirement.RequiredFileType.FILE, path, user);
        all.add(requirement);
        keys.put(requirement, certificate);
    }

    /** Returns a control plane component's flags, as read from its command lines and environment variables. */
    public List<FilePathFlags.CommandLineFlag> getFlags(String component) {
        return flags.getOrDefault(component, List.of());
    }

    /** Registers every file that a component's flags refer to, and pairs each private key with its certificate. */
    public void addFilesFromFlags(
            String component,
            List<FilePathFlags.CommandLineFlag> flags,
            Optional<String> user,
            Function<String, Optional<String>> toHostPath) {
        this.flags.computeIfAbsent(component, _ -> new ArrayList<>()).addAll(flags);
        for (var flag : flags) {
            if (FilePathFlags.isInputFile(flag)) {
                toHostPath.apply(flag.value()).ifPresent(path -> {
                    addPath(component, StartupRequirement.RequiredFileType.FILE, path, user);
                    if (flag.name().equals("encryption-provider-config")) {
                        encryptionConfigurations.add(path);
                    }
                    if (flag.name().endsWith("kubeconfig")) {
                        kubeconfigs.add(new Kubeconfig(component, path, user, toHostPath));
                    }
                });
            }
        }
        FilePathFlags.findKeyPairs(flags)
                .forEach((certificate, key) -> toHostPath
                        .apply(certificate)
                        .ifPresent(path ->
                                toHostPath.apply(key).ifPresent(found -> addPrivateKey(component, found, user, path))));
    }

    public List<StartupRequirement> requirements() {
        return List.copyOf(all);
    }

    public Map<StartupRequirement, String> certificatePathsByPrivateKey() {
        return keys;
    }

    public String getCertificatePath(StartupRequirement key) {
        return Objects.requireNonNull(
                keys.get(key), "internal error: the certificate that belongs to this private key is unknown");
    }

    public List<String> encryptionConfigurationPaths() {
        return List.copyOf(encryptionConfigurations);
    }

    public List<Kubeconfig> kubeconfigs() {
        return List.copyOf(kubeconfigs);
    }
}
