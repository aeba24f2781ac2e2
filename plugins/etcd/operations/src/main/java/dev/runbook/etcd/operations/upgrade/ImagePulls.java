package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.etcd.cluster.containers.ContainerdImagesQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.ImageNames;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Plans the pulls of images. Only crictl pulls with the mirrors and the credentials of the kubelet's runtime. */
final class ImagePulls {
    /** Pulls an image only if the host does not have it, because the registry may be unreachable. */
    private static final String PULL_SCRIPT =
            "crictl --timeout 20s inspecti \"$0\" >/dev/null 2>&1 || crictl pull \"$0\"";

    private ImagePulls() {}

    static List<FactRequest> listFactRequests(HostFacts host) {
        return host.manifests().isPresent() && !host.tools().containsKey("crictl")
                ? List.of(new FactRequest.QueryRequest(new ContainerdImagesQuery()))
                : List.of();
    }

    /**
     * Pulls the images that the pods need to start, and then checks all startup prerequisites. Returns an error if the
     * host lacks an image and cannot pull it.
     */
    static Optional<Problem> addPulls(
            ControlPlaneContext context, ActionListBuilder actions, List<StartupRequirement> needs) {
        var images = needs.stream()
                .flatMap(need -> need instanceof StartupRequirement.RequiredImage image
                        ? Stream.of(image.name())
                        : Stream.empty())
                .toList();
        boolean canPull = context.facts().tools().containsKey("crictl");
        if (canPull) {
            images.forEach(image -> actions.add(buildPull(context, image)));
        }
        actions.addWaitForProbe(new StartupRequirementsProbe(needs), Duration.ofSeconds(10));
        return canPull ? Optional.empty() : checkPresence(context, images);
    }

    private static Action buildPull(ControlPlaneContext context, String image) {
        var command = new ArrayList<String>();
        ContainerRuntime.of(context.facts())
                .findCustomEndpoint()
                .ifPresent(socket -> command.addAll(List.of(
                        "env",
                        "IMAGE_SERVICE_ENDPOINT=unix://" + socket,
                        "CONTAINER_RUNTIME_ENDPOINT=unix://" + socket)));
        command.addAll(List.of("sh", "-c", PULL_SCRIPT, image));
        return new RunCommandAction(
                command,
                Optional.empty(),
                context.timeoutOrDefault(Duration.ofMinutes(10)),
                new RunCommandAction.CommandSideEffect.NoSideEffect(),
                Optional.of("pull image " + image + " if it is missing"));
    }

    private static Optional<Problem> checkPresence(ControlPlaneContext context, List<String> images) {
        var listed = context.general().findResultOn(context.host(), new ContainerdImagesQuery());
        // An earlier command of the runbook may import the images.
        if (context.predictedHostState().hasUntrackedChanges()
                || !(listed.orElse(null) instanceof HostQueryResult.NameList(var present))) {
            return Optional.empty();
        }
        var missing = images.stream()
                .filter(image -> !present.contains(ImageNames.toContainerdName(image)))
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        context.host(),
                        ContainerRuntime.NO_CRICTL,
                        "the host lacks " + String.join(", ", missing)
                                + ", and has no crictl with which to pull images",
                        ContainerRuntime.INSTALL_CRICTL
                                + ", or load the images into the namespace k8s.io of containerd"));
    }
}
