package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.kubeadm.EtcdImagePin;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.KubeadmPin;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks whether the manifest that kubeadm writes for a pinned etcd image can start and join. */
record KubeadmPinChecks(ClusterView cluster) {
    private static final String PINS = "kube-system/kubeadm-config pins etcd to ";

    Optional<Cause> findCause() {
        return findPin()
                .flatMap(pin -> pin.describeLimit()
                        .filter(_ -> pin.failsWithin(1))
                        .or(() -> compareWithMembers(pin))
                        .map(reason -> Cause.inCluster(
                                        CauseKind.KUBEADM_PIN,
                                        PINS + pin.tag()
                                                + ", which would fail at a `kubeadm upgrade` or `kubeadm join`",
                                        List.of(reason + "."),
                                        NextStep.createManualStep(
                                                "Remove etcd.local.imageTag, or set it to a version that suits kubeadm and the members:"
                                                        + " kubectl -n kube-system edit configmap kubeadm-config"))
                                .asWarning()));
    }

    /** Names a limit that lies more than one upgrade ahead. */
    List<String> listNotes() {
        return findPin().filter(_ -> findCause().isEmpty()).stream()
                .flatMap(pin -> pin.describeLimit().map(limit -> PINS + pin.tag() + ", but " + limit + ".").stream())
                .map(Cause::maskSecretsAndEscape)
                .toList();
    }

    private Optional<EtcdImagePin> findPin() {
        return cluster.evidence().services().stream(KubeadmPin.class)
                .map(KubeadmPin::pin)
                .findFirst();
    }

    /** A member joins only with the minor version of the cluster or with the next one. */
    private Optional<String> compareWithMembers(EtcdImagePin pin) {
        var oldest = cluster.facts()
                .memberStatuses()
                .flatMap(status -> EtcdVersion.find(status.version()).stream())
                .min(Comparator.comparingInt(EtcdVersion::minor));
        return pin.findVersion()
                .flatMap(pinned -> oldest.filter(running ->
                                !running.hasSameMinorVersion(pinned) && !running.isOneMinorVersionBefore(pinned))
                        .map(running -> "etcd " + pinned + " cannot join the members, which run " + running));
    }
}
