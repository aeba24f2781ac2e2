package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.model.HostNameMatcher;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.PodPrerequisiteFinder;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.core.config.StaticPod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;

/**
 * Decides whether additional static pods, such as kube-vip, can be copied from an existing control-plane host to a new
 * host. A pod that cannot be copied unchanged is an error, because the cluster would lose the pod when the last old
 * host is removed.
 */
record StaticPodCopyPlanner(
        CachingHostQueryClient host,
        ControlPlaneConfigTemplate template,
        Set<String> obsoleteNames,
        List<Problem> problems) {
    private static final String CODE = "static-pod-not-copied";

    /** Returns the static pods to copy to the new host, skipping those whose manifest already exists there. */
    List<NewControlPlaneHost.StaticPodCopy> plan(PrivateFileWriter copies)
            throws NodeUnreachableException, IOException {
        var pods = new ArrayList<NewControlPlaneHost.StaticPodCopy>();
        for (var manifest : template.additionalPods()) {
            if (existsOnNewHost(manifest.path())) {
                continue;
            }
            var obstacles = findReasonsPodCannotBeCopied(manifest);
            if (!obstacles.isEmpty()) {
                problems.add(Problem.onHost(
                        host.node().name(),
                        CODE,
                        "cannot copy static pod " + manifest.path() + " from " + template.host() + ": "
                                + String.join(", and ", obstacles),
                        "provide the missing prerequisites, or write an adapted manifest to " + manifest.path()
                                + " on the new host. To continue without the pod, pass `-e allow=" + CODE + "`"));
                continue;
            }
            var name = manifest.path().substring(manifest.path().lastIndexOf('/') + 1);
            var source = copies.write(name, manifest.text().getBytes(StandardCharsets.UTF_8));
            pods.add(new NewControlPlaneHost.StaticPodCopy(
                    new NewControlPlaneHost.FileCopy(manifest.path(), source, manifest.attributes()), manifest.text()));
        }
        return pods;
    }

    private List<String> findReasonsPodCannotBeCopied(FileFacts manifest) throws NodeUnreachableException {
        var obstacles = new ArrayList<String>();
        HostNameMatcher.buildHostPattern(obsoleteNames)
                .matcher(manifest.text())
                .results()
                .map(MatchResult::group)
                .distinct()
                .forEach(name -> obstacles.add(
                        "the manifest refers to " + name + ", which is the name or address of an old host"));
        for (var mount : StaticPod.readMounts(manifest.text())) {
            // A host path under /etc must already exist. Otherwise, the kubelet would create an empty file or directory
            // where the pod expects its configuration.
            boolean mayBeEmpty = mount.created() && !mount.hostPath().startsWith("/etc/");
            if (!mayBeEmpty
                    && !isPathProvidedByConfigTemplate(mount.hostPath())
                    && !existsOnNewHost(mount.hostPath())) {
                obstacles.add(mount.hostPath() + " does not exist on this host");
            }
        }
        var needs = new PrerequisiteCollector();
        PodPrerequisiteFinder.collectPrerequisites(needs, manifest.path(), manifest.text(), Optional.empty());
        for (var need : needs.requirements()) {
            if (need instanceof StartupRequirement.RequiredImage image
                    && host.queryUncached(new StartupRequirementQuery(image))
                            instanceof HostQueryResult.RequirementCheckResult(var reason)
                    && reason.isPresent()) {
                obstacles.add("this host does not have " + image.describe());
            }
        }
        for (var name : StaticPod.readEnvironmentValues(manifest.text(), "vip_interface")) {
            if (name.matches("\\w[\\w.@-]*") && !existsOnNewHost("/sys/class/net/" + name)) {
                obstacles.add("network interface " + name + " does not exist on this host");
            }
        }
        return obstacles.stream().distinct().toList();
    }

    private boolean isPathProvidedByConfigTemplate(String path) {
        return template.providesFile(path)
                || KubeadmFiles.REQUIRED_FILES.stream().anyMatch(file -> file.startsWith(path + "/"));
    }

    private boolean existsOnNewHost(String path) throws NodeUnreachableException {
        return host.queryUncached(new HostQuery.FileStatQuery(path)) instanceof HostQueryResult.PathInfo;
    }

    /** Writes a new local file that only the current user can read. The file is deleted after the run. */
    @FunctionalInterface
    interface PrivateFileWriter {
        Path write(String name, byte[] content) throws IOException;
    }
}
