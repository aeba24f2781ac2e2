package dev.runbook.etcd.operations;

import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.engine.runtime.plan.Plan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A change of {@code --data-dir} in a manifest. The pod's volume, its mount and kubeadm-config repeat the same paths. */
record DataDirectoryChange(String from, String to) {
    private static final Pattern FLAG = Pattern.compile("(?m)^ *- --data-dir=(\\S+)( +#.*)?$");

    static Optional<DataDirectoryChange> find(FileDiff diff) {
        var before = FLAG.matcher(diff.before());
        var after = FLAG.matcher(diff.after());
        if (before.find() && after.find() && !before.group(1).equals(after.group(1))) {
            return Optional.of(new DataDirectoryChange(before.group(1), after.group(1)));
        }
        return Optional.empty();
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

    /** Returns the diff without the lines that make only this change. */
    FileDiff omitFrom(FileDiff diff) {
        var setting = Pattern.compile(
                "([ -]*(?:data-dir=|mountPath: |path: |dataDir: ))\"?" + Pattern.quote(from) + "\"?( +#.*|)");
        var after = diff.after().lines().toList();
        var before = new ArrayList<String>();
        for (var line : diff.before().split("\n", -1)) {
            var match = setting.matcher(line);
            if (match.matches() && !after.contains(line)) {
                var changed =
                        Set.of(match.group(1) + to + match.group(2), match.group(1) + '"' + to + '"' + match.group(2));
                before.add(after.stream().filter(changed::contains).findFirst().orElse(line));
            } else {
                before.add(line);
            }
        }
        return new FileDiff(diff.path(), String.join("\n", before), diff.after());
    }
}
