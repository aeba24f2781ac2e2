package dev.runbook.steps.compact;

import dev.runbook.etcd.config.start.Quota;
import dev.runbook.etcd.metrics.Metric;
import dev.runbook.etcd.objects.SpaceUse;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.Problem;
import dev.runbook.step.Snapshots;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.util.ArrayList;
import java.util.Optional;
import java.util.regex.Pattern;

/** Refuses a compaction that cannot help, because the current objects alone fill the quota. */
final class FullDatabase {
    /** A defragmentation fills pages to this ratio (etcd: server/storage/backend). */
    private static final double FILL = 0.9;

    /** Keys come from a snapshot, and are put into a command only if no shell gives them another meaning. */
    private static final Pattern PLAIN_PREFIX = Pattern.compile("/[A-Za-z0-9._/-]+/");

    private FullDatabase() {}

    /** @param quota in bytes, after the run */
    static Optional<Problem> check(ServingMember serving, Snapshots.Filling filling, double quota) {
        long present = filling.presentBytes();
        if (present <= FILL * quota) {
            return Optional.empty();
        }
        var remedies = new ArrayList<String>();
        long largerQuota = Math.min(2 * present, Quota.RECOMMENDED_MAXIMUM);
        if (present <= FILL * largerQuota) {
            remedies.add("raise the quota with -e quota_mib=" + Math.ceilDiv(largerQuota, 1 << 20)
                    + ", which restarts every member");
        }
        remedies.add(filling.heaviest()
                .filter(use -> PLAIN_PREFIX.matcher(use.prefix()).matches())
                .map(use -> deletion(serving, use))
                .orElse("delete keys that are not needed with `etcdctl del`, which works under the alarm, and run this"
                        + " runbook again"));
        return Optional.of(Problem.ofCall(
                "too-full",
                "the current keys alone take " + Metric.format((double) present) + ", and the quota is "
                        + Metric.format(quota) + "; the largest: " + String.join("; ", filling.largest()),
                String.join("; or ", remedies)));
    }

    private static String deletion(ServingMember serving, SpaceUse use) {
        return "if none of the " + use.objects() + " " + use.resource()
                + (use.namespace().isEmpty() ? "" : " in " + use.namespace())
                + " is needed, delete them (the snapshot keeps a copy) and run this runbook again. On "
                + serving.context().host() + ": `" + etcdctl(serving) + " del --prefix " + use.prefix() + "`";
    }

    /** Returns the command line with which an operator on the member's host reaches the member. */
    private static String etcdctl(ServingMember serving) {
        var facts = serving.context().facts();
        var words = new ArrayList<String>();
        if (serving.member().source() instanceof MemberSource.StaticPod
                && !facts.tools().containsKey("etcdctl")) {
            facts.containers().stream()
                    .filter(container -> container.name().equals(ControlPlaneComponent.ETCD))
                    .findFirst()
                    .ifPresent(container -> words.add("kubectl -n kube-system exec " + container.pod() + " --"));
        }
        var access = serving.member().access();
        words.add("etcdctl --endpoints=" + access.url());
        access.tls().ifPresent(tls -> {
            words.add(tls.authority().map(path -> "--cacert=" + path).orElse("--insecure-skip-tls-verify"));
            tls.identity().ifPresent(own -> words.add("--cert=" + own.certificate() + " --key=" + own.key()));
        });
        return String.join(" ", words);
    }
}
