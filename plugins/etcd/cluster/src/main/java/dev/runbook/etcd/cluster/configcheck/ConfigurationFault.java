package dev.runbook.etcd.cluster.configcheck;

import java.util.Optional;

/**
 * A reference in the configuration of a component that does not resolve.
 *
 * @param setting the name of the {@link ComponentSetting} that contains the reference
 * @param file the path on the host of the file that is most likely wrong
 * @param description a statement that names the setting, without a final period
 * @param remedy an instruction that starts in lowercase and has no final period
 * @param unusablePath the path on the host that the setting refers to, if there is no file at that path
 */
public record ConfigurationFault(
        String component,
        String setting,
        String file,
        Certainty certainty,
        String description,
        String remedy,
        Optional<String> unusablePath) {
    /** The setting of a fault for which the kubelet rejects the whole manifest. */
    public static final String MANIFEST = "manifest";

    /** The setting of the fault that a component's systemd unit is masked. */
    public static final String UNIT_MASK = "mask";

    public ConfigurationFault(
            String component, String setting, String file, Certainty certainty, String description, String remedy) {
        this(component, setting, file, certainty, description, remedy, Optional.empty());
    }

    /** Returns the path that the faults of different components share if they have the same origin. */
    public String origin() {
        return unusablePath.orElse(file);
    }

    /** Returns whether another fault, from another host or time, concerns the same setting and is equally certain. */
    public boolean isEquivalentTo(ConfigurationFault other) {
        return setting.equals(other.setting) && certainty == other.certainty;
    }

    /** How certain it is that the component cannot work with the fault. */
    public enum Certainty {
        /** The component cannot start. */
        CERTAIN,
        /** Only an unusual installation works, such as one whose image contains the file. */
        LIKELY,
        /** Common installations work, such as one that advertises an address behind NAT. */
        POSSIBLE
    }
}
