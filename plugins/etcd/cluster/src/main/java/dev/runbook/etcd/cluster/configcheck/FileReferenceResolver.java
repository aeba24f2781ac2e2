package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.prerequisites.FilePathFlags;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.ContainerMounts;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Follows the paths in a component's settings to the files on the host, and adds what the files contain as settings.
 *
 * @param mounts the mounts of the component's container, or empty if the component runs directly on the host
 */
record FileReferenceResolver(ComponentConfiguration configuration, Optional<ContainerMounts> mounts) {
    private static final Pattern FILE_FIELD =
            Pattern.compile(".*clientCAFile|tlsCertFile|tlsPrivateKeyFile|clientConnection\\.kubeconfig");
    private static final Pattern CERTIFICATE_SETTING =
            Pattern.compile("(?i).*(ca-?file|cert-?file|certificate|certificate-authority)");
    private static final Set<String> YAML_FLAGS = Set.of(
            "--audit-policy-file",
            "--encryption-provider-config",
            "--authentication-config",
            "--authorization-config",
            "--admission-control-config-file");

    /** The only directory in the official images that has files for a flag to name. */
    private static final String IMAGE_CERTIFICATES = "/etc/ssl/certs/";

    void resolveAll() {
        for (var setting : configuration.settings()) {
            if (setting.name().startsWith("--")
                    && FilePathFlags.isInputFile(
                            new FilePathFlags.CommandLineFlag(setting.name().substring(2), setting.value()))) {
                resolveInput(setting.name());
            }
        }
        configuration.settings().stream()
                .map(ComponentSetting::name)
                .filter(FILE_FIELD.asMatchPredicate())
                .forEach(this::resolveInput);
        configuration.find("--data-dir").ifPresent(setting -> checkOutput(setting, true));
        configuration.find("--wal-dir").ifPresent(setting -> checkOutput(setting, true));
        configuration.find("--audit-log-path").ifPresent(setting -> checkOutput(setting, false));
        configuration
                .find("--pod-manifest-path", "staticPodPath")
                .ifPresent(setting -> checkExists(setting, Certainty.LIKELY));
        configuration.find("--resolv-conf", "resolvConf").ifPresent(setting -> checkExists(setting, Certainty.LIKELY));
        configuration
                .find("--container-runtime-endpoint", "containerRuntimeEndpoint")
                .ifPresent(setting -> checkExists(setting, Certainty.POSSIBLE));
    }

    private Optional<ContainerMounts.Mount> findMount(String path) {
        return mounts.flatMap(found -> found.findMount(path));
    }

    private void checkExists(ComponentSetting setting, Certainty certainty) {
        if (configuration
                        .resources()
                        .lookUpFile(setting.value().replaceFirst("^unix://", ""))
                        .type()
                == HostFile.Type.MISSING) {
            configuration.reject(setting, certainty, "the path does not exist", "correct the path");
        }
    }

    private void checkOutput(ComponentSetting setting, boolean mustPersist) {
        var mount = findMount(setting.value());
        if (mount.filter(ContainerMounts.Mount::readOnly).isPresent()) {
            configuration.reject(
                    setting,
                    Certainty.CERTAIN,
                    "the volume " + mount.get().volume() + " is mounted with readOnly",
                    "make the volume writable, or correct the path");
        } else if (mustPersist
                && mounts.isPresent()
                && mount.isEmpty()
                && setting.value().startsWith("/")) {
            rejectUnmounted(setting);
        }
    }

    private void rejectUnmounted(ComponentSetting setting) {
        configuration.reject(
                setting,
                Certainty.LIKELY,
                "no volume is mounted at that path in the container",
                "mount a hostPath volume that covers the path, or correct the path");
    }

    private void resolveInput(String name) {
        resolveInput(name, (path, text) -> addContent(name, path, text));
    }

    /** Passes the path on the host and the text of the file that a setting names to {@code reader}. */
    private void resolveInput(String name, BiConsumer<String, String> reader) {
        configuration
                .find(name)
                .filter(setting -> setting.value().startsWith("/"))
                .ifPresent(setting -> {
                    var mount = findMount(setting.value());
                    if (mounts.isEmpty()) {
                        readInput(setting, setting.value(), "that file", reader);
                    } else if (mount.isPresent()) {
                        mounts.get()
                                .toHostPath(setting.value())
                                .ifPresent(path -> readInput(
                                        setting,
                                        path,
                                        path.equals(setting.value())
                                                ? "that file"
                                                : "the volume " + mount.get().volume() + " maps that path to " + path
                                                        + ", which",
                                        reader));
                    } else if (!setting.value().startsWith(IMAGE_CERTIFICATES)) {
                        rejectUnmounted(setting);
                    }
                });
    }

    private void readInput(ComponentSetting setting, String path, String subject, BiConsumer<String, String> reader) {
        var file = configuration.resources().lookUpFile(path);
        switch (file.type()) {
            case MISSING -> configuration.rejectPath(setting, Certainty.CERTAIN, subject + " does not exist", path);
            case DIRECTORY -> configuration.rejectPath(setting, Certainty.LIKELY, subject + " is a directory", path);
            case FILE -> file.text().ifPresent(text -> reader.accept(path, text));
            case OTHER, UNKNOWN -> {}
        }
    }

    private void addContent(String name, String path, String text) {
        configuration.addContent(name, path, text);
        if (CERTIFICATE_SETTING.matcher(name).matches()) {
            addCertificates(name, path, text);
        } else if (name.endsWith("kubeconfig")) {
            // kubeadm passes the same file to three flags.
            if (name.equals("--kubeconfig")
                    || !configuration.findValue(name).equals(configuration.findValue("--kubeconfig"))) {
                configuration.parseYaml(name, path, text).ifPresent(document -> addKubeconfig(name, path, document));
            }
        } else if (name.equals("--config")) {
            configuration
                    .parseYaml(name, path, text)
                    .ifPresent(document -> configuration.addFields("", document, path, name));
        } else if (YAML_FLAGS.contains(name)) {
            configuration
                    .parseYaml(name, path, text)
                    .ifPresent(document -> addFingerprint(name, path, toCanonicalText(document)));
        } else if (!CertificateReferenceChecks.isKeyOfCertificate(name) && !name.equals("--config-file")) {
            addFingerprint(name, path, text.strip());
        }
    }

    private static String toCanonicalText(JsonNode node) {
        if (node.isObject()) {
            return node.properties().stream()
                    .map(field -> field.getKey() + ":" + toCanonicalText(field.getValue()))
                    .sorted()
                    .toList()
                    .toString();
        }
        return node.isArray()
                ? node.valueStream()
                        .map(FileReferenceResolver::toCanonicalText)
                        .toList()
                        .toString()
                : node.asString("");
    }

    private void addFingerprint(String name, String path, String text) {
        configuration.add(ComponentSetting.ofContent(name, Sha256.hashText(text), path, true));
    }

    private void addCertificates(String name, String path, String text) {
        var chain = PemCertificates.parseValid(text);
        if (chain.certificates().isEmpty()) {
            // Go and Java do not accept exactly the same certificates.
            configuration.addFault(
                    name,
                    path,
                    text.contains("-----END CERTIFICATE") ? Certainty.LIKELY : Certainty.CERTAIN,
                    path + " (" + name + ") contains no valid certificate",
                    "restore " + path + ", or correct the path");
        } else {
            configuration.add(ComponentSetting.ofContent(name, chain.describe(), path, false));
            configuration.add(ComponentSetting.ofCertificateNames(
                    name, PemCertificates.findNames(chain.first()).orElse(List.of()), path));
        }
    }

    private void addKubeconfig(String name, String path, JsonNode document) {
        var context = findEntry(document, "context", document.path("current-context"));
        var cluster = findEntry(document, "cluster", context.path("cluster"));
        var user = findEntry(document, "user", context.path("user"));
        if (!cluster.has("server")) {
            configuration.addFault(
                    name,
                    path,
                    Certainty.LIKELY,
                    "current-context in " + path + " does not lead to a server",
                    "correct the context in " + path);
            return;
        }
        configuration.addFields(KubeconfigField.SERVER.settingIn(name), cluster.path("server"), path, name);
        addCredential(name, path, cluster, KubeconfigField.CERTIFICATE_AUTHORITY);
        addCredential(name, path, user, KubeconfigField.CLIENT_CERTIFICATE);
        addCredential(name, path, user, KubeconfigField.CLIENT_KEY);
    }

    private static JsonNode findEntry(JsonNode kubeconfig, String kind, JsonNode name) {
        return kubeconfig
                .path(kind + "s")
                .valueStream()
                .filter(entry -> entry.path("name").equals(name))
                .map(entry -> entry.path(kind))
                .findFirst()
                .orElseGet(MissingNode::getInstance);
    }

    private void addCredential(String parent, String path, JsonNode entry, KubeconfigField credential) {
        var field = credential.key();
        var name = credential.settingIn(parent);
        BiConsumer<String, String> reader = (file, text) -> {
            configuration.addContent(name, file, text);
            if (credential != KubeconfigField.CLIENT_KEY) {
                addCertificates(name, file, text);
            }
        };
        var data = entry.path(field + "-data").asString("");
        if (!data.isEmpty()) {
            decodeBase64(data)
                    .ifPresentOrElse(
                            text -> reader.accept(path, text),
                            () -> configuration.addFault(
                                    name,
                                    path,
                                    Certainty.CERTAIN,
                                    field + "-data in " + path + " is not valid base64",
                                    "restore " + path));
        } else if (entry.path(field).asString("").matches("/\\S+")) {
            configuration.add(new ComponentSetting(name, entry.path(field).asString(""), path, parent, false));
            resolveInput(name, reader);
        }
    }

    private static Optional<String> decodeBase64(String data) {
        try {
            return Optional.of(new String(Base64.getDecoder().decode(data.replace("\n", "")), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }
}
