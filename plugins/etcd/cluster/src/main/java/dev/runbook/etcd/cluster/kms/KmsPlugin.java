package dev.runbook.etcd.cluster.kms;

import dev.runbook.api.action.HostConnection;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredKmsPlugin;
import dev.runbook.etcd.core.config.ContainerMounts;
import dev.runbook.etcd.core.config.KubernetesYaml;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.KmsClient;
import dev.runbook.etcd.core.encryption.KmsException;
import dev.runbook.etcd.core.encryption.KmsProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The KMS plugin that a host's API server uses for one provider.
 *
 * @param socket the path of the socket on the host, or empty if no hostPath volume of the API server contains the socket
 */
public record KmsPlugin(String host, KmsProvider provider, Optional<String> socket) {
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(20);

    /** Lists the plugins of a host. Returns none if the configuration is unknown or invalid, which other checks report. */
    public static List<KmsPlugin> listOn(HostFacts host) {
        return host.encryption()
                .map(file -> list(
                        host.host(),
                        file,
                        host.manifest(ControlPlaneComponent.API_SERVER).map(it -> it.text())))
                .orElse(List.of());
    }

    /** Lists the plugins of an API server. {@code manifest} is empty if the API server is not a static pod. */
    public static List<KmsPlugin> list(String host, EncryptionConfigFile file, Optional<String> manifest) {
        List<KmsPlugin> plugins = new ArrayList<>();
        file.text().ifPresent(text -> {
            for (KmsProvider provider : EncryptionConfiguration.listKmsProviders(text.reveal())) {
                boolean isSameOnHost = manifest.isEmpty() || provider.socket().startsWith("@");
                Optional<String> socket =
                        isSameOnHost ? Optional.of(provider.socket()) : toHostPath(manifest.get(), provider.socket());
                plugins.add(new KmsPlugin(host, provider, socket));
            }
        });
        return plugins;
    }

    private static Optional<String> toHostPath(String manifest, String path) {
        JsonNode spec = KubernetesYaml.readTreeOrMissing(manifest).path("spec");
        for (JsonNode container : spec.path("containers")) {
            if (spec.path("containers").size() == 1
                    || container.path("name").asString("").equals(ControlPlaneComponent.API_SERVER)) {
                return ContainerMounts.read(spec, container).toHostPath(path);
            }
        }
        return Optional.empty();
    }

    /** Tests the plugins of a host. A plugin that cannot be asked yields no prerequisite. */
    public static List<StartupPrerequisite> checkAll(HostConnection node, HostFacts host) {
        List<StartupPrerequisite> checked = new ArrayList<>();
        for (KmsPlugin plugin : listOn(host)) {
            try {
                plugin.connect(node).checkHealth();
                checked.add(new StartupPrerequisite(plugin.toRequirement(), Optional.empty()));
            } catch (KmsException e) {
                if (e.kind() != KmsException.Kind.NO_ACCESS && !mayStartWithApiServer(host)) {
                    checked.add(new StartupPrerequisite(plugin.toRequirement(), Optional.of(plugin.describe(e))));
                }
            }
        }
        return checked;
    }

    /** A plugin in the pod of a stopped API server is not at fault. */
    private static boolean mayStartWithApiServer(HostFacts host) {
        return !host.isComponentRunning(ControlPlaneComponent.API_SERVER)
                && host.manifest(ControlPlaneComponent.API_SERVER)
                        .filter(file -> KubernetesYaml.readTreeOrMissing(file.text())
                                        .at("/spec/containers")
                                        .size()
                                > 1)
                        .isPresent();
    }

    RequiredKmsPlugin toRequirement() {
        // The extra second is for a host that is busy.
        Duration timeout =
                Durations.parse(provider.timeout()).orElse(MAX_TIMEOUT).plusSeconds(1);
        return new RequiredKmsPlugin(
                provider.name(),
                provider.apiVersion(),
                socket.orElse(provider.socket()),
                timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT);
    }

    KmsClient connect(HostConnection node) throws KmsException {
        if (socket.isEmpty()) {
            throw new KmsException(
                    KmsException.Kind.NO_ACCESS, "the socket is in no hostPath volume of the API server");
        }
        return connect(node, toRequirement());
    }

    static KmsClient connect(HostConnection node, RequiredKmsPlugin plugin) {
        return new KmsClient(
                plugin.apiVersion(), (method, request) -> new KmsCallQuery(plugin, method, request).send(node));
    }

    String describe(KmsException failure) {
        return describe(toRequirement(), failure);
    }

    static String describe(RequiredKmsPlugin plugin, KmsException failure) {
        String state = switch (failure.kind()) {
            case NO_ANSWER -> "does not answer";
            case REJECTED -> "reports an error";
            case NO_ACCESS -> "cannot be asked";
        };
        return "the KMS plugin " + state + " at " + plugin.socket() + ": " + failure.reason();
    }
}
