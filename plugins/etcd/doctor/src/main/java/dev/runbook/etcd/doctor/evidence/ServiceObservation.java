package dev.runbook.etcd.doctor.evidence;

import dev.runbook.etcd.cluster.kubeadm.EtcdImagePin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One observation of whether the control plane does its job. All text is untrusted. */
public sealed interface ServiceObservation {
    /**
     * The running process of a component.
     *
     * @param restarts how often systemd or the kubelet has restarted the component
     * @param skipsElection whether the health checks of the process show that it takes part in no leader election
     */
    record RunningProcess(String host, String component, String id, Duration age, long restarts, boolean skipsElection)
            implements ServiceObservation {
        public boolean isStarting() {
            return age.compareTo(ServiceEvidence.STARTUP_PERIOD) < 0;
        }
    }

    /**
     * A sign that a component fails, although its process may be running.
     *
     * @param summary a statement whose subject is the component, such as "fails its health check"
     * @param loggedError the message in the component's log that shows or explains the symptom
     */
    record Symptom(
            String host,
            String component,
            Kind kind,
            String summary,
            List<String> evidence,
            Optional<String> loggedError)
            implements ServiceObservation {
        public enum Kind {
            /** No fault of the API can produce the symptom. */
            DIRECT,
            /** A fault of the API on any host can produce the symptom. */
            DEPENDS_ON_API,
            /** The API has no Node for a running kubelet. */
            UNREGISTERED_NODE
        }

        public Symptom(String host, String component, String summary, List<String> evidence, boolean dependsOnApi) {
            this(
                    host,
                    component,
                    dependsOnApi ? Kind.DEPENDS_ON_API : Kind.DIRECT,
                    summary,
                    evidence,
                    Optional.empty());
        }

        /** Creates a symptom that no fault of the API can produce. */
        public Symptom(String host, String component, String summary, String evidence) {
            this(host, component, summary, List.of(evidence), false);
        }

        public static Symptom ofUnregisteredNode(String host, String node) {
            return new Symptom(
                    host,
                    ComponentState.KUBELET,
                    Kind.UNREGISTERED_NODE,
                    "has not registered its node",
                    List.of("The node " + node + " does not exist."),
                    Optional.empty());
        }

        Symptom withLoggedError(Optional<String> message) {
            return new Symptom(host, component, kind, summary, evidence, message);
        }

        public boolean dependsOnApi() {
            return kind == Kind.DEPENDS_ON_API;
        }
    }

    /** The last denied request in the log of a scheduler or a controller manager. It may be long past. */
    record LoggedError(String component, String message) implements ServiceObservation {}

    /**
     * A sign that a controller cannot do its work, although the process that runs it may be healthy.
     *
     * @param controller the name of the controller's service account, or of its component
     * @param lacksPermission whether the cause is known. Otherwise, only the work that was not done has been observed.
     * @param repair the arguments of the kubectl command that repairs the fault, or an empty list
     */
    record ControllerFault(String controller, String evidence, boolean lacksPermission, List<String> repair)
            implements ServiceObservation {}

    /**
     * An object that extends the API with a backend that cannot serve requests.
     *
     * @param type the type of the object, as kubectl accepts it
     * @param isServiceMissing whether the Service of the backend does not exist at all
     */
    record BrokenExtension(String type, String name, String problem, boolean isServiceMissing)
            implements ServiceObservation {}

    /** The reason why a running member could not start again with the files that it has. */
    record MemberFileFault(String host, String description, boolean lacksPermission) implements ServiceObservation {}

    /**
     * A request from a host to the server in its kubeconfig, which is usually a load balancer.
     *
     * @param kubectl the command and the options that reach the host's own API server instead
     */
    record EndpointRequest(String host, String url, List<String> kubectl, Optional<String> error)
            implements ServiceObservation {}

    /** The creation of an object as a dry run, through the API server of a host. */
    record DryRunWrite(String host, String kind, Optional<String> error) implements ServiceObservation {}

    /**
     * The Lease of a leader or of a kubelet.
     *
     * @param age the time since the last renewal
     * @param duration the age at which the Lease expires
     */
    record ObservedLease(String component, String holder, Duration age, Duration duration)
            implements ServiceObservation {
        public boolean hasExpired() {
            return age.compareTo(duration) > 0;
        }

        /** Returns whether a renewal is late, and it is too early to tell whether a renewal or a takeover will follow. */
        boolean isInDoubt() {
            return age.compareTo(duration.dividedBy(3)) > 0 && age.compareTo(duration.plusSeconds(10)) < 0;
        }

        public String describe() {
            return "The Lease was last renewed " + age.toSeconds() + " s ago"
                    + (holder.isEmpty() ? "" : " by " + holder) + ", and is valid for " + duration.toSeconds() + " s.";
        }
    }

    /**
     * An admission webhook that rejects requests if it cannot be called.
     *
     * @param configuration the type and name of the object that defines the webhook, as kubectl accepts them
     * @param resources the resources to which the webhook applies
     * @param serviceProblem why the webhook's Service cannot serve requests
     */
    record RequiredWebhook(String name, String configuration, List<String> resources, Optional<String> serviceProblem)
            implements ServiceObservation {}

    /** Something that works now, and that the next boot of the host would not bring back. */
    record BootFault(String host, Type kind, String subject) implements ServiceObservation {
        public enum Type {
            /** The subject is a running unit that nothing starts at boot. */
            UNIT_NOT_STARTED,
            /** The subject is the mount point of the member's data, which was mounted by hand. */
            DISK_NOT_MOUNTED,
            /** The subject is a file on tmpfs that a component needs. */
            FILE_IN_MEMORY,
            /** The subject is swap space that /etc/fstab enables. */
            SWAP_ENABLED
        }
    }

    /** The etcd image that kubeadm's ConfigMap prescribes. */
    record KubeadmPin(EtcdImagePin pin) implements ServiceObservation {}

    /** A check that could not be made. The host is empty if the check concerns the whole cluster. */
    record SkippedCheck(String subject, Optional<String> host, String reason) implements ServiceObservation {}
}
