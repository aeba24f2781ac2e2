package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.etcd.core.config.HostMount;
import java.util.List;
import java.util.Optional;

/** A change that the next kubeadm upgrade or join will undo unless it is recorded in ClusterConfiguration. */
sealed interface KubeadmSetting {
    /** Returns the name of the setting for messages. Flag values are omitted, because they may be secret. */
    String describe();

    /** A flag of a control plane component. The value is empty if the flag was removed. */
    record ComponentFlag(String component, String name, Optional<String> value) implements KubeadmSetting {
        @Override
        public String describe() {
            return component + " --" + name;
        }
    }

    record EtcdImage(String image) implements KubeadmSetting {
        @Override
        public String describe() {
            return "etcd image " + image;
        }
    }

    record EtcdDataDirectory(String path) implements KubeadmSetting {
        @Override
        public String describe() {
            return "etcd data directory " + path;
        }
    }

    record HostPathVolume(String component, String volume, String path) implements KubeadmSetting {
        @Override
        public String describe() {
            return component + " volume " + volume + " at " + path;
        }
    }

    /** A volume that the run adds to the static pod of a control plane component. */
    record AddedVolume(String component, HostMount mount) implements KubeadmSetting {
        @Override
        public String describe() {
            return component + " volume " + mount.name() + " at " + mount.hostPath();
        }
    }

    /** An environment variable of a control plane component. */
    record ComponentEnvironmentVariable(String component, String name, String value) implements KubeadmSetting {
        @Override
        public String describe() {
            return component + " environment variable " + name;
        }
    }

    /** Subject alternative names of the API server's certificate. */
    record ApiServerSans(List<String> names) implements KubeadmSetting {
        public ApiServerSans {
            names = List.copyOf(names);
        }

        @Override
        public String describe() {
            return "API server SANs " + String.join(", ", names);
        }
    }
}
