package dev.runbook.etcd.operations;

import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** A change of {@code --data-dir} in a manifest. The pod's volume, its mount and kubeadm-config repeat the same paths. */
record DataDirectoryChange(String from, String to) {
    static Optional<DataDirectoryChange> find(FileDiff diff) {
        try {
            var before = StaticPodManifest.parse(diff.before()).flag("data-dir");
            var after = StaticPodManifest.parse(diff.after()).flag("data-dir");
            return before.isPresent() && after.isPresent() && !before.equals(after)
                    ? Optional.of(new DataDirectoryChange(before.get(), after.get()))
                    : Optional.empty();
        } catch (MemberConfigException _) {
            // The file is not a manifest.
            return Optional.empty();
        }
    }

    static Set<DataDirectoryChange> findAll(Plan plan) {
        var changes = new LinkedHashSet<DataDirectoryChange>();
        for (var step : plan.steps()) {
            for (var host : step.hosts().values()) {
                host.diffs().forEach(diff -> find(diff).ifPresent(changes::add));
            }
        }
        return changes;
    }

    String describe() {
        return "change the data directory from " + from + " to " + to;
    }

    /** Returns the diff of a manifest as if the flag, the mount and the volume already had the new path. */
    FileDiff omitFrom(FileDiff diff) {
        try {
            var before = StaticPodManifest.parse(diff.before()).withDataDir(to);
            var volumes = StaticPodManifest.parse(diff.after()).hostPaths();
            for (var volume : before.hostPaths().entrySet()) {
                if (volume.getValue().equals(from) && to.equals(volumes.get(volume.getKey()))) {
                    before = before.withHostPath(volume.getKey(), to);
                }
            }
            return new FileDiff(diff.path(), before.text(), diff.after());
        } catch (MemberConfigException _) {
            // The manifest was edited in another way, which the operator must see.
            return diff;
        }
    }
}
