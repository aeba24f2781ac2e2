package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Something that a control plane component needs on a host in order to start and to join the cluster. */
public sealed interface StartupRequirement {
    /** Returns the component that has the requirement, such as {@code etcd} or {@code kubelet}. */
    String component();

    /** Describes what is required, without naming the component that needs it. */
    String describe();

    /** Returns the files on the host whose change may meet the requirement. */
    default List<String> listFiles() {
        return List.of();
    }

    /** Returns whether {@code prerequisites.sh} can check the requirement. The controller checks the others. */
    default boolean isCheckedOnHost() {
        return switch (this) {
            case RequiredPath _, RequiredImage _, RequiredUnit _, RequiredUnitReload _ -> true;
            case RequiredSetting _,
                    RequiredKubeletSettings _,
                    RequiredTlsFile _,
                    RequiredKmsPlugin _,
                    RequiredConnection _ -> false;
        };
    }

    /**
     * A path that a component needs to read as {@code user}, or as root if no user is set. Symbolic links are followed.
     * With a user, {@code component} is the name of a systemd service, whose groups apply.
     */
    @StoredName("requirement.path")
    record RequiredPath(String component, RequiredFileType fileType, String path, Optional<String> user)
            implements StartupRequirement {
        /** The directories that hold the operating system's public CA certificates. */
        private static final List<String> SYSTEM_DIRECTORIES =
                List.of("/etc/ssl/certs/", "/etc/pki/", "/etc/ca-certificates/", "/usr/share/", "/usr/local/share/");

        @Override
        public String describe() {
            return path;
        }

        @Override
        public List<String> listFiles() {
            return List.of(path);
        }

        /**
         * Returns whether the required path is a host-specific file, as opposed to a file that the operating system
         * provides.
         */
        public boolean isHostSpecificFile() {
            return (fileType == RequiredFileType.FILE || fileType == RequiredFileType.PLAIN_FILE)
                    && SYSTEM_DIRECTORIES.stream().noneMatch(path::startsWith);
        }
    }

    /**
     * A container image that a component needs. If {@code alwaysPulled} is set, every start contacts the registry even
     * if the image is present.
     */
    @StoredName("requirement.image")
    record RequiredImage(String component, String name, boolean alwaysPulled) implements StartupRequirement {
        @Override
        public String describe() {
            return "image " + name;
        }
    }

    /**
     * A unit that systemd can start, with a user that exists and a binary that runs.
     *
     * @param flags the flags that the binary must accept, each as {@code --name=value} and without a secret
     */
    @StoredName("requirement.unit")
    record RequiredUnit(String component, String unit, List<String> flags) implements StartupRequirement {
        public RequiredUnit {
            flags = List.copyOf(flags);
        }

        @Override
        public String describe() {
            return unit;
        }
    }

    /** A unit whose files systemd has loaded. Otherwise, a run's reload would apply unchecked settings. */
    @StoredName("requirement.unit-reload")
    record RequiredUnitReload(String component, String unit) implements StartupRequirement {
        @Override
        public String describe() {
            return "the loaded settings of " + unit;
        }
    }

    /** A valid value of the setting {@code name} in a file. The facts list this requirement only if it is unmet. */
    @StoredName("requirement.setting")
    record RequiredSetting(String component, String file, String name) implements StartupRequirement {
        @Override
        public String describe() {
            return "a valid " + file;
        }

        @Override
        public List<String> listFiles() {
            return List.of(file);
        }
    }

    /**
     * A configuration with which the kubelet can start. The facts list this requirement only if the configuration or
     * the binary has changed since the running kubelet started. It is unmet if the binary rejects the configuration.
     *
     * @param files the values of {@code --config} and {@code --config-dir}
     */
    @StoredName("requirement.kubelet-settings")
    record RequiredKubeletSettings(String component, List<String> files) implements StartupRequirement {
        public RequiredKubeletSettings {
            files = List.copyOf(files);
        }

        @Override
        public String describe() {
            return "a valid " + (files.isEmpty() ? "configuration" : String.join(" and ", files));
        }

        @Override
        public List<String> listFiles() {
            return files;
        }
    }

    /**
     * A certificate, or a file with CAs or TLS settings, that must suit the other end of a connection. The facts list
     * this requirement only if it is unmet.
     *
     * @param renewal the renewal that repairs the file, if there is one
     */
    @StoredName("requirement.tls-file")
    record RequiredTlsFile(String component, String path, Optional<Renewal> renewal) implements StartupRequirement {
        @Override
        public String describe() {
            return path;
        }

        @Override
        public List<String> listFiles() {
            return List.of(path);
        }
    }

    /**
     * What a renewal must add to a certificate, apart from a new validity period.
     *
     * @param fingerprint the hash that identifies the faulty certificate, whose path may contain symbolic links
     * @param names the missing DNS names and IP addresses
     * @param usages the OIDs of the missing extended key usages
     */
    record Renewal(String fingerprint, List<String> names, List<String> usages) {
        public Renewal {
            names = List.copyOf(names);
            usages = List.copyOf(usages);
        }
    }

    /**
     * A TLS connection from a member to a peer, or from an API server to a member.
     *
     * @param serverHost the inventory name of the host at the other end, if it is known
     * @param target the address of the server, and the files of the client
     */
    @StoredName("requirement.connection")
    record RequiredConnection(String component, Optional<String> serverHost, EtcdConnectionConfig target)
            implements StartupRequirement {
        public boolean isToPeer() {
            return component.equals("etcd");
        }

        @Override
        public String describe() {
            return "a new connection to " + target.url()
                    + target.tls()
                            .flatMap(EtcdConnectionConfig.TlsFiles::identity)
                            .map(identity -> " with " + identity.certificate())
                            .orElse("");
        }

        @Override
        public List<String> listFiles() {
            return target.tls().map(EtcdConnectionConfig.TlsFiles::listPaths).orElse(List.of());
        }
    }

    /**
     * A KMS plugin that works. A running API server has cached its data keys, but a new one needs the plugin.
     *
     * @param provider the name in the EncryptionConfiguration
     * @param socket the path on the host, or {@code @} and the name of an abstract socket
     */
    @StoredName("requirement.kms-plugin")
    record RequiredKmsPlugin(String provider, String apiVersion, String socket, Duration timeout)
            implements StartupRequirement {
        @Override
        public String component() {
            return "kube-apiserver";
        }

        @Override
        public String describe() {
            return "the KMS provider " + provider;
        }
    }

    enum RequiredFileType {
        /** A path that must exist and be non-empty. Any file type other than a directory is accepted. */
        FILE,
        /** A regular file, which may be empty. */
        PLAIN_FILE,
        FOLDER,
        /** A directory that the kubelet creates if it is missing, as for the hostPath type DirectoryOrCreate. */
        FOLDER_OR_NOTHING,
        /**
         * A file that the kubelet creates if it is missing, as for the hostPath type FileOrCreate. The parent directory
         * must exist.
         */
        FILE_OR_NOTHING,
        SOCKET,
        CHARACTER_DEVICE,
        BLOCK_DEVICE,
        /** An executable regular file. */
        PROGRAM
    }
}
