package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/** A file or image that must be present on a host for a control plane component to start. */
public sealed interface StartupRequirement {
    /** Returns the component that has the requirement, such as {@code etcd} or {@code kubelet}. */
    String component();

    /** Describes the required file or image, without naming the component that needs it. */
    String describe();

    /**
     * A path that a component needs to read as {@code user}, or as root if no user is set. Symbolic links are followed.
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
