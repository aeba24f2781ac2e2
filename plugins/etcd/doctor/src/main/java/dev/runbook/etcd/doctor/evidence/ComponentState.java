package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.util.Optional;

/** The state of a component's process, as systemd or the container runtime reports it. */
public enum ComponentState {
    NOT_CONFIGURED,
    RUNNING,
    /** The unit has not reported that it is ready. etcd stays in this state until it has joined a quorum. */
    STARTING,
    /** The unit was stopped or has never been started. */
    STOPPED,
    /** The unit has failed or waits for an automatic restart, or the static pod has no running container. */
    FAILED;

    public static final String KUBELET = "kubelet";

    /** Returns the state of a component such as {@code etcd}, {@code kube-apiserver} or {@code kubelet}. */
    public static ComponentState of(HostFacts host, String component) {
        if (component.equals(ControlPlaneComponent.ETCD) && host.memberStatus().isPresent()) {
            return RUNNING;
        }
        if (host.manifest(component).isPresent()) {
            return ControlPlaneComponent.findContainer(host, component).isPresent() ? RUNNING : FAILED;
        }
        return findUnit(host, component).map(ComponentState::of).orElse(NOT_CONFIGURED);
    }

    public static ComponentState of(SystemdUnitFacts unit) {
        if (unit.isStopped()) {
            return STOPPED;
        }
        if (!unit.isActive() || unit.properties().getOrDefault("SubState", "").startsWith("auto-restart")) {
            return FAILED;
        }
        return "activating".equals(unit.properties().get("ActiveState")) ? STARTING : RUNNING;
    }

    /** Returns the systemd unit of a component, or empty if the component is a static pod or is not installed. */
    public static Optional<SystemdUnitFacts> findUnit(HostFacts host, String component) {
        if (host.manifest(component).isPresent()) {
            return Optional.empty();
        }
        var name = component.equals(ControlPlaneComponent.ETCD)
                        && host.member().map(MemberFacts::source).orElse(null)
                                instanceof MemberConfigSource.SystemdUnitSource source
                ? source.unit()
                : ControlPlaneComponent.unitName(component);
        return Optional.ofNullable(host.units().get(name));
    }

    /** Returns whether the host has a control plane component that needs the kubelet and a container runtime. */
    public static boolean hasStaticPods(HostFacts host) {
        return host.manifests()
                .filter(directory -> !directory.manifests().isEmpty())
                .isPresent();
    }

    public boolean hasProcess() {
        return this == RUNNING || this == STARTING;
    }
}
