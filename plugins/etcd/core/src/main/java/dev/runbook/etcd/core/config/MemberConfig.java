package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.SystemdUnit.EnvironmentFileReference;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.SupportedShellCommand;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of one etcd member. Paths refer to the host, even if the member runs in a container.
 *
 * @param dataDir the data directory. etcd's default data directory is relative to the systemd unit's working directory.
 * @param walDir the WAL directory, if it is outside the data directory
 * @param clientTls the client TLS files, or empty if clients connect without TLS
 * @param image the container image, if the member is a static pod
 * @param flags the member's effective settings, by flag name without leading dashes
 */
public record MemberConfig(
        String name,
        String dataDir,
        Optional<String> walDir,
        List<String> initialAdvertisePeerUrls,
        List<String> listenClientUrls,
        List<String> advertiseClientUrls,
        Optional<ClientTls> clientTls,
        boolean isStaticPod,
        Optional<String> image,
        Map<String, String> flags) {
    public MemberConfig {
        initialAdvertisePeerUrls = List.copyOf(initialAdvertisePeerUrls);
        listenClientUrls = List.copyOf(listenClientUrls);
        advertiseClientUrls = List.copyOf(advertiseClientUrls);
        flags = Collections.unmodifiableMap(new LinkedHashMap<>(flags));
        if (name.isEmpty() || dataDir.isEmpty()) {
            throw new IllegalArgumentException("a member must have a name and a data directory");
        }
    }

    /**
     * Reads a member's configuration from a static pod manifest.
     *
     * @throws MemberConfigException if etcd would not start with this configuration, the manifest uses
     *     {@code --config-file}, or the data is not in a host directory
     */
    public static MemberConfig fromManifest(StaticPodManifest manifest) throws MemberConfigException {
        Map<String, String> environment = switch (manifest.startCommand()) {
            case ServiceStartCommand.EtcdCommand etcd -> etcd.environment();
            case ServiceStartCommand.UnsupportedShellScript _, SupportedShellCommand _ -> Map.of();
            case ServiceStartCommand.UnrecognizedCommand other ->
                throw new MemberConfigException("unsupported etcd container: " + other.reason());
        };
        Optional<String> image = Optional.of(manifest.image()).filter(text -> !text.isEmpty());
        EffectiveFlags.validateFlagsAndEnvironment(
                manifest.commandLine(), environment, image.flatMap(EtcdVersion::fromImage));
        Map<String, String> resolved = new LinkedHashMap<>(environment);
        resolved.keySet().removeAll(manifest.unresolvedVariables().keySet());
        Map<String, String> flags = EffectiveFlags.mergeFlagsWithEnvironment(manifest.flags(), resolved);
        if (flags.containsKey("config-file")) {
            throw new MemberConfigException(
                    "the manifest starts etcd with --config-file, which is not supported for static pods");
        }
        EffectiveFlags.checkConflicts(flags, image.flatMap(EtcdVersion::fromImage));
        return new MemberConfigReader(flags, manifest.unresolvedVariables(), manifest::toHostPath).read(true, image);
    }

    /**
     * Reads the configuration from a systemd unit. If the unit names a configuration file, etcd reads nothing else.
     *
     * @param unit the unit name, such as {@code etcd.service}
     * @param files the existing environment files, by path
     * @param configFile the configuration file, if {@link #findConfigFilePath} returns one
     * @param version the version of the etcd binary that the unit starts
     * @throws MemberConfigException if etcd would not start with this configuration, the unit starts a different
     *     binary, or a configuration file is named but not provided
     */
    public static MemberConfig fromSystemd(
            String unit,
            SystemdUnit service,
            Map<String, EnvironmentFile> files,
            Optional<EtcdConfigFile> configFile,
            Optional<EtcdVersion> version)
            throws MemberConfigException {
        for (EnvironmentFileReference file : service.environmentFiles()) {
            if (!file.optional() && !files.containsKey(file.path())) {
                throw new MemberConfigException("the environment file " + file.path()
                        + " does not exist or was not read, and " + unit + " cannot start without it");
            }
        }
        SystemdUnit.ResolvedCommand started = service.resolveCommand(service.environment(files));
        EtcdArguments line = started.parseEtcdArguments();
        // The CentOS packages of etcd 3.3 and earlier set each option both as an environment variable and as a flag.
        // Those etcd versions do not treat this as a conflict.
        boolean repeats = started.launch() instanceof SupportedShellCommand && version.isEmpty();
        EffectiveFlags.validateFlagsAndEnvironment(
                repeats ? EtcdArguments.parse(List.of()) : line, started.environment(), version);
        Optional<String> path = findConfigFilePath(service, files);
        Map<String, String> flags = path.isEmpty()
                ? EffectiveFlags.mergeFlagsWithEnvironment(line.values(), started.environment())
                : configFile
                        .orElseThrow(() -> new MemberConfigException(
                                "the configuration file " + path.get() + " used by " + unit + " was not read"))
                        .flags();
        EffectiveFlags.checkConflicts(flags, version);
        return new MemberConfigReader(flags, Map.of(), Optional::of).read(false, Optional.empty());
    }

    /**
     * Returns the path of the etcd configuration file that a systemd unit sets in a flag or an environment variable.
     * Read this file before calling {@link #fromSystemd}.
     */
    public static Optional<String> findConfigFilePath(SystemdUnit service, Map<String, EnvironmentFile> files)
            throws MemberConfigException {
        SystemdUnit.ResolvedCommand started = service.resolveCommand(service.environment(files));
        return Optional.ofNullable(EffectiveFlags.mergeFlagsWithEnvironment(
                                started.parseEtcdArguments().values(), started.environment())
                        .get("config-file"))
                .filter(path -> !path.isEmpty());
    }

    /**
     * The files on a member's host that a client needs to connect over TLS.
     *
     * @param caFile the CA that signed the server's certificate, or empty if none is configured, as with {@code
     *     --auto-tls}
     * @param identity the client certificate, if the member requires one
     */
    public record ClientTls(Optional<String> caFile, Optional<ClientCertificateFiles> identity) {
        public record ClientCertificateFiles(String certFile, String keyFile) {}
    }
}
