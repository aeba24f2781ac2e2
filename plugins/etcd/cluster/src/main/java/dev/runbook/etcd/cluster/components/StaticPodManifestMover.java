package dev.runbook.etcd.cluster.components;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.ContainerStoppedProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.containers.TerminateContainers;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stops and starts static pods by moving their manifests out of the manifest directory and back. A moved
 * manifest stays on the same file system but <em>outside</em> the manifest directory, because the kubelet loads every
 * file in that directory regardless of its extension.
 *
 * @param grace the time before a pod is killed, or empty to use the grace period of each pod
 */
public record StaticPodManifestMover(
        ControlPlaneContext context, ManifestDirectory directory, Duration deadline, Optional<Duration> grace) {
    /** The Kubernetes default for terminationGracePeriodSeconds, which kubeadm's manifests do not override. */
    private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(30);

    /**
     * The time allowed for the kubelet to stop a container that exits when signaled. etcd took at most 7.3 s, because
     * the leader tries to transfer leadership to members that are also stopping. The controller manager and scheduler
     * took less than 1 s. An API server closes its port immediately but keeps running until its watches end, which in
     * practice means until the kubelet kills it after the grace period.
     */
    private static final Duration KUBELET_STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Pattern GRACE_PERIOD_FIELD =
            Pattern.compile("(?m)^ *\"?terminationGracePeriodSeconds\"? *: *\"?(\\d{1,6})\\b");

    public StaticPodManifestMover(ControlPlaneContext context, ManifestDirectory directory, Duration deadline) {
        this(context, directory, deadline, Optional.empty());
    }

    /** Returns a copy of this manifest mover that overrides each pod's grace period. */
    public StaticPodManifestMover withGracePeriod(Duration other) {
        return new StaticPodManifestMover(context, directory, deadline, Optional.of(other));
    }

    public String activeManifestPath(String pod) {
        return directory.path() + "/" + directory.fileName(pod);
    }

    public String movedManifestPath(String pod) {
        return movedManifestsDirectory() + "/" + directory.fileName(pod);
    }

    /** Returns the path at which a replacement for the pod's manifest is staged. */
    public String stagedManifestPath(String pod) {
        return runDirectory() + "/" + directory.fileName(pod) + ".staged";
    }

    private String runDirectory() {
        return context.run().resolveRunDirectoryIn(RunDirectories.getParentPath(directory.path()));
    }

    private String movedManifestsDirectory() {
        return runDirectory() + "/manifests";
    }

    /**
     * Moves a manifest out of the manifest directory. If the container was running before, a rollback waits until it is
     * running again. If the kubelet is stopped, the container starts only with the kubelet, so the step that stops the
     * kubelet must call {@link #awaitRestart}.
     */
    public void moveManifestOut(ActionListBuilder actions, String pod) {
        actions.ensureDirectory(runDirectory());
        actions.ensureDirectory(movedManifestsDirectory());
        if (actions.isKubeletRunning()) {
            awaitRestart(actions, pod);
        }
        actions.add(new FileAction.MovePath(activeManifestPath(pod), movedManifestPath(pod)));
    }

    /** Leaves a note next to the moved manifests, for a person who finds the manifest directory empty. */
    public void explainHold(ActionListBuilder actions) {
        var note = runDirectory() + "/README";
        if (!actions.predictedHostState().exists(note)) {
            actions.ensureDirectory(runDirectory());
            var text =
                    ServiceHold.explain(context, "the static pods whose manifests are in " + movedManifestsDirectory());
            actions.createFile(note, text, new PathAttributes("0644", 0, 0));
        }
    }

    /** Describes the state in which {@link #moveManifestOut} and {@link #awaitContainerTermination} leave the pods. */
    public ServiceHold.HeldPods describeHold(List<String> pods) {
        var held = pods.stream()
                .map(pod -> new ServiceHold.HeldPod(pod, activeManifestPath(pod), movedManifestPath(pod)))
                .toList();
        return new ServiceHold.HeldPods(held, computeGracePeriod(pods));
    }

    /** Makes a rollback wait until the static pod's container is running, if it was running before the run. */
    public void awaitRestart(ActionListBuilder actions, String pod) {
        if (context.facts().runsContainer(pod)) {
            actions.waitForProbeDuringRollback(new ContainerRunningProbe(pod), deadline);
        }
    }

    /**
     * Waits until the containers have exited after their manifests were moved out of the manifest directory. If the
     * kubelet is not running, the containers are stopped through the container runtime. This includes containers that
     * were not running during planning, because they may be crash-looping.
     */
    public void awaitContainerTermination(ActionListBuilder actions, List<String> pods) {
        if (pods.isEmpty()) {
            return;
        }
        if (actions.isKubeletRunning()) {
            actions.add(createActionToStopPodsThroughKubelet(pods, ActionExecutionPhase.FORWARD));
            return;
        }
        actions.add(createActionToStopPodsThroughRuntime(pods, ActionExecutionPhase.FORWARD));
        pods.forEach(pod -> actions.addWaitForProbe(new ContainerStoppedProbe(pod), deadline));
    }

    /**
     * Moves the manifests back into the manifest directory. A rollback moves all of them out again and stops their
     * containers, through the kubelet if it is running and through the runtime otherwise.
     */
    public void moveManifestsBack(ActionListBuilder actions, List<String> pods) {
        if (actions.isKubeletRunning()) {
            actions.add(createActionToStopPodsThroughKubelet(pods, ActionExecutionPhase.BACKWARD));
        } else {
            pods.forEach(pod -> actions.waitForProbeDuringRollback(new ContainerStoppedProbe(pod), deadline));
            actions.add(createActionToStopPodsThroughRuntime(pods, ActionExecutionPhase.BACKWARD));
        }
        pods.forEach(pod -> actions.add(new FileAction.MovePath(movedManifestPath(pod), activeManifestPath(pod))));
    }

    private StopContainers createActionToStopPodsThroughRuntime(List<String> pods, ActionExecutionPhase direction) {
        return new StopContainers(ControlPlaneComponent.KUBELET_UNIT, pods, computeGracePeriod(pods), direction);
    }

    private TerminateContainers createActionToStopPodsThroughKubelet(
            List<String> pods, ActionExecutionPhase direction) {
        var containers = pods.reversed().stream()
                .map(pod -> new TerminateContainers.TerminationTimeout(pod, computeKubeletStopTimeout(pod)))
                .toList();
        return new TerminateContainers(
                ControlPlaneComponent.KUBELET_UNIT, containers, computeGracePeriod(pods), direction);
    }

    /** Returns the grace period for the pods. Unless it is overridden, each pod gets at least its own. */
    private Duration computeGracePeriod(List<String> pods) {
        return grace.orElseGet(() -> pods.stream()
                .flatMap(pod -> context.facts().manifest(pod).stream())
                .flatMap(file -> GRACE_PERIOD_FIELD.matcher(file.text()).results())
                .map(found -> Duration.ofSeconds(Long.parseLong(found.group(1))))
                .filter(own -> own.compareTo(DEFAULT_GRACE_PERIOD) > 0)
                .max(Duration::compareTo)
                .orElse(DEFAULT_GRACE_PERIOD));
    }

    /** Returns how long to wait for the kubelet to stop a pod. The result never exceeds the step's timeout. */
    private Duration computeKubeletStopTimeout(String pod) {
        // After this timeout, the kubelet is restarted, which must be the last resort for a kubelet that may not start.
        if (ControlPlaneComponent.hasUntestedKubeletSettings(context.facts())) {
            return deadline;
        }
        var defaultTimeout = pod.equals(ControlPlaneComponent.API_SERVER)
                ? DEFAULT_GRACE_PERIOD.plus(KUBELET_STOP_TIMEOUT)
                : KUBELET_STOP_TIMEOUT;
        return defaultTimeout.compareTo(deadline) < 0 ? defaultTimeout : deadline;
    }
}
