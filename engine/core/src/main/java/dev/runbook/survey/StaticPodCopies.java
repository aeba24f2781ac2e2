package dev.runbook.survey;

import dev.runbook.etcd.aftercare.SiteObjects;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.NewHost;
import dev.runbook.model.Answer;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Need;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.needs.Needs;
import dev.runbook.needs.PodNeeds;
import dev.runbook.needs.StaticPod;
import dev.runbook.node.NodeUnreachable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;

/**
 * Decides whether a new host can run the additional static pods of its template host, such as kube-vip. A pod that cannot be copied
 * unchanged is an error, because the cluster would lose it with the last old host.
 */
final class StaticPodCopies {
    private static final String CODE = "static-pod-not-copied";

    private final QueryingNode host;
    private final ModelHost template;
    private final Set<String> gone;
    private final List<Problem> problems;

    /** @param gone names and addresses that a manifest on the new host must not contain */
    StaticPodCopies(QueryingNode host, ModelHost template, Set<String> gone, List<Problem> problems) {
        this.host = host;
        this.template = template;
        this.gone = gone;
        this.problems = problems;
    }

    /** Returns the pods that the host gets. If the host already has a manifest of the same name, it keeps that manifest. */
    List<NewHost.StaticPodCopy> plan(SiteSurvey.PrivateFiles copies) throws NodeUnreachable, IOException {
        var pods = new ArrayList<NewHost.StaticPodCopy>();
        for (var manifest : template.additionalPods()) {
            if (exists(manifest.path())) {
                continue;
            }
            var obstacles = findObstacles(manifest);
            if (!obstacles.isEmpty()) {
                problems.add(Problem.on(
                        host.node().name(),
                        CODE,
                        "the static pod " + manifest.path() + " of " + template.host() + " cannot be copied: "
                                + String.join(", and ", obstacles),
                        "provide what is missing, or write an adapted manifest to that path on the new host. To go"
                                + " without the pod, pass -e allow=" + CODE));
                continue;
            }
            var name = manifest.path().substring(manifest.path().lastIndexOf('/') + 1);
            var source = copies.write(name, manifest.text().getBytes(StandardCharsets.UTF_8));
            pods.add(new NewHost.StaticPodCopy(
                    new NewHost.Copied(manifest.path(), source, manifest.attributes()), manifest.text()));
        }
        return pods;
    }

    private List<String> findObstacles(FileFacts manifest) throws NodeUnreachable {
        var obstacles = new ArrayList<String>();
        SiteObjects.anyOf(gone)
                .matcher(manifest.text())
                .results()
                .map(MatchResult::group)
                .distinct()
                .forEach(name -> obstacles.add("it refers to " + name));
        for (var mount : StaticPod.mounts(manifest.text())) {
            // The kubelet would create an empty file or directory in place of the configuration.
            boolean mayBeEmpty = mount.created() && !mount.hostPath().startsWith("/etc/");
            if (!mayBeEmpty && !isProvided(mount.hostPath()) && !exists(mount.hostPath())) {
                obstacles.add("this host has no " + mount.hostPath());
            }
        }
        var needs = new Needs();
        PodNeeds.add(needs, manifest.path(), manifest.text(), Optional.empty());
        for (var need : needs.all()) {
            if (need instanceof Need.Image image
                    && host.once(new Query.LackOf(image)) instanceof Answer.Lack(var why)
                    && why.isPresent()) {
                obstacles.add("this host has no " + image.describe());
            }
        }
        for (var name : StaticPod.environmentValues(manifest.text(), "vip_interface")) {
            if (name.matches("\\w[\\w.@-]*") && !exists("/sys/class/net/" + name)) {
                obstacles.add("this host has no network interface " + name);
            }
        }
        return obstacles.stream().distinct().toList();
    }

    private boolean isProvided(String path) {
        return template.provides(path) || KubeadmFiles.NEEDED.stream().anyMatch(file -> file.startsWith(path + "/"));
    }

    private boolean exists(String path) throws NodeUnreachable {
        return host.once(new Query.Stat(path)) instanceof Answer.PathInfo;
    }
}
