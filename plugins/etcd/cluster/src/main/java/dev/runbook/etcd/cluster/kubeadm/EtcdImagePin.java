package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The field {@code etcd.local.imageTag} of a ClusterConfiguration. kubeadm keeps that image in every later version, but
 * writes flags of its own, which not every etcd accepts (Kubernetes: cmd/kubeadm/app/phases/etcd/local.go).
 *
 * @param kubernetesMinor the minor version of the cluster, which is also that of its kubeadm
 */
public record EtcdImagePin(String tag, OptionalInt kubernetesMinor) {
    /** The first kubeadm that selects its flags by the tag. */
    private static final int SELECTS_FLAGS = 34;

    /** The first kubeadm that always writes the flags of etcd 3.6. */
    private static final int WRITES_GATES = 36;

    /** kubeadm reads no version from any other tag, such as one with a digest. */
    private static final Pattern SEMANTIC_VERSION = Pattern.compile("v?\\d+\\.\\d+\\.\\d+([-+][0-9A-Za-z.+-]+)?");

    /** Returns the pin in a ClusterConfiguration, or empty if there is none or the text cannot be read. */
    public static Optional<EtcdImagePin> read(String configuration) {
        try {
            return ClusterConfigurationEditor.parse(configuration).findEtcdImagePin();
        } catch (MemberConfigException _) {
            return Optional.empty();
        }
    }

    public Optional<EtcdVersion> findVersion() {
        return EtcdVersion.fromImage("etcd:" + tag);
    }

    /** Returns whether kubeadm's own etcd has this minor version or the next one, so that a member of it can join. */
    boolean isCoveredByDefaultImage() {
        return hasMinorVersionOfDefaultImage() || comparesToDefaultImage(EtcdVersion::isOneMinorVersionBefore);
    }

    boolean hasMinorVersionOfDefaultImage() {
        return comparesToDefaultImage(EtcdVersion::hasSameMinorVersion);
    }

    private boolean comparesToDefaultImage(BiPredicate<EtcdVersion, EtcdVersion> comparison) {
        return kubernetesMinor.stream()
                .mapToObj(minor -> new EtcdVersion(3, minor < 22 ? 4 : minor < 34 ? 5 : minor < 37 ? 6 : 7, -1))
                .anyMatch(own -> findVersion()
                        .filter(pinned -> comparison.test(pinned, own))
                        .isPresent());
    }

    /** Returns whether the cluster's kubeadm, or one of the given number of later ones, writes a manifest that fails. */
    public boolean failsWithin(int upgrades) {
        return kubernetesMinor.stream()
                .flatMap(minor -> IntStream.rangeClosed(minor, minor + upgrades))
                .anyMatch(minor -> findRejectedFlag(minor).isPresent());
    }

    /** Says with which versions of kubeadm, from that of the cluster on, the pinned etcd does not start. */
    public Optional<String> describeLimit() {
        int first = kubernetesMinor.orElse(SELECTS_FLAGS - 1);
        var failing = IntStream.rangeClosed(first, Math.max(first, WRITES_GATES))
                .filter(minor -> findRejectedFlag(minor).isPresent())
                .summaryStatistics();
        if (failing.getCount() == 0) {
            return Optional.empty();
        }
        var versions = failing.getMax() >= WRITES_GATES
                ? "1." + Math.max(WRITES_GATES, failing.getMin()) + " and later"
                : "1." + failing.getMax() + " and earlier";
        return Optional.of("kubeadm " + versions + " write --"
                + findRejectedFlag(failing.getMax()).orElseThrow() + ", with which etcd "
                + findVersion().orElseThrow().toClusterVersion() + " does not start");
    }

    private Optional<String> findRejectedFlag(int kubeadmMinor) {
        return findVersion().flatMap(version -> {
            boolean writesGates = kubeadmMinor >= WRITES_GATES
                    || (kubeadmMinor >= SELECTS_FLAGS
                            && version.minor() >= 6
                            && SEMANTIC_VERSION.matcher(tag).matches());
            var flag = writesGates ? "feature-gates" : "experimental-initial-corrupt-check";
            return EtcdFlags.findUnsupportedReason(flag, version).map(_ -> flag);
        });
    }
}
