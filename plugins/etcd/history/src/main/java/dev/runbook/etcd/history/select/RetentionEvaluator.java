package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies a retention policy to the backups of one cluster. Regardless of the policy, the newest complete backup, the
 * newest verified backup, and backups that may still be uploading are always kept.
 */
public final class RetentionEvaluator {
    /** The maximum time for which a backup without a manifest is assumed to be still uploading. */
    public static final Duration MAX_UPLOAD_DURATION = Duration.ofDays(1);

    private final RetentionPolicy policy;
    private final Instant now;
    private final List<StoredBackup> newestFirst;
    private final Map<StoredBackup, Set<String>> safeguards = new LinkedHashMap<>();
    private final Map<StoredBackup, Set<String>> rules = new LinkedHashMap<>();

    private RetentionEvaluator(RetentionPolicy policy, List<StoredBackup> backups, Instant now) {
        this.policy = policy;
        this.now = now;
        var byName = backups.stream()
                .collect(Collectors.toMap(StoredBackup::name, backup -> backup, StoredBackup::mergeWith));
        this.newestFirst = byName.values().stream()
                .sorted(Comparator.comparing(StoredBackup::name, BackupName.OLDEST_FIRST.reversed()))
                .toList();
    }

    /** The decision to keep or delete a backup, with a short reason such as {@code last, daily}. */
    public record RetentionDecision(StoredBackup backup, boolean kept, String reason) {}

    /** Returns one decision for each name. Keeps the given backups, which no later backup continues. */
    public static List<RetentionDecision> decideRetention(
            RetentionPolicy policy, List<StoredBackup> backups, Set<BackupName> uncontinued, Instant now) {
        var evaluator = new RetentionEvaluator(policy, backups, now);
        evaluator.newestFirst.stream()
                .filter(backup -> uncontinued.contains(backup.name()))
                .forEach(backup -> evaluator.protectFromDeletion(
                        backup,
                        (backup.isCurrent() ? "later backups may lack its writes" : "last backup of its side")
                                + ", so only --delete removes it"));
        return evaluator.decideRetention();
    }

    private List<RetentionDecision> decideRetention() {
        protectBackupsExemptFromPruning();
        // Apply the retention rules twice: with and without the backups that failed verification. This way, a corrupt
        // backup cannot displace a good backup, and a check that failed by mistake cannot cause a deletion.
        // The backups of other sides must not displace any backup either.
        applyRetentionRules(selectNewestFirst(StoredBackup::isComplete));
        applyRetentionRules(selectCurrent(StoredBackup::isComplete));
        applyRetentionRules(selectCurrent(StoredBackup::isCompleteWithoutFailedCheck));
        var oversized = findBackupsOverSizeLimit();
        return newestFirst.stream()
                .map(backup -> decideRetention(backup, oversized))
                .toList();
    }

    private RetentionDecision decideRetention(StoredBackup backup, Set<StoredBackup> oversized) {
        if (safeguards.containsKey(backup)) {
            return new RetentionDecision(backup, true, String.join(", ", safeguards.get(backup)));
        }
        if (oversized.contains(backup)) {
            return new RetentionDecision(backup, false, "the backups exceed the total size limit");
        }
        if (rules.containsKey(backup)) {
            return new RetentionDecision(backup, true, String.join(", ", rules.get(backup)));
        }
        var reason = backup.isComplete()
                ? "the backup does not match any retention rule"
                : "the backup is incomplete, and a newer complete backup exists";
        return new RetentionDecision(backup, false, reason);
    }

    private void protectBackupsExemptFromPruning() {
        if (policy.equals(RetentionPolicy.EMPTY)) {
            newestFirst.forEach(backup -> protectFromDeletion(backup, "no retention policy"));
            return;
        }
        selectCurrent(StoredBackup::isComplete).stream()
                .findFirst()
                .ifPresent(newest -> protectFromDeletion(newest, "newest complete"));
        var trusted = selectCurrent(StoredBackup::isCompleteWithoutFailedCheck).stream()
                .findFirst();
        trusted.ifPresent(newest -> protectFromDeletion(newest, "newest backup without a known integrity problem"));
        selectCurrent(backup -> backup.condition() == IntegrityStatus.VERIFIED).stream()
                .findFirst()
                .ifPresent(newest -> protectFromDeletion(newest, "newest verified"));
        for (var backup : newestFirst) {
            if (isFutureDated(backup)) {
                protectFromDeletion(backup, "the backup's timestamp is in the future (incorrect clock)");
            } else if (!backup.isComplete() && backup.name().taken().isAfter(now.minus(MAX_UPLOAD_DURATION))) {
                protectFromDeletion(backup, "the upload may still be in progress");
            } else if (!backup.isComplete()
                    && trusted.filter(newest ->
                                    newest.name().taken().isAfter(backup.name().taken()))
                            .isEmpty()) {
                protectFromDeletion(backup, "the backup is incomplete, but no newer complete backup exists");
            }
        }
    }

    private void protectFromDeletion(StoredBackup backup, String reason) {
        safeguards.computeIfAbsent(backup, _ -> new LinkedHashSet<>()).add(reason);
    }

    private boolean isFutureDated(StoredBackup backup) {
        return backup.name().taken().isAfter(now);
    }

    private List<StoredBackup> selectCurrent(Predicate<StoredBackup> filter) {
        return selectNewestFirst(filter.and(StoredBackup::isCurrent));
    }

    private List<StoredBackup> selectNewestFirst(Predicate<StoredBackup> filter) {
        return newestFirst.stream()
                .filter(backup -> !isFutureDated(backup))
                .filter(filter)
                .toList();
    }

    /**
     * Applies the retention rules like restic's {@code forget} command. As in restic, the oldest backup is also kept if
     * a rule has selected fewer backups than it is configured to keep.
     */
    private void applyRetentionRules(List<StoredBackup> backups) {
        var counts = new TreeMap<>(policy.intervalCounts());
        var latest = new EnumMap<RetentionInterval, Object>(RetentionInterval.class);
        for (var backup : backups) {
            var taken = backup.name().taken();
            var reasons = new LinkedHashSet<String>();
            if (policy.keepsAllBackups()) {
                reasons.add("the retention policy does not limit the number of backups");
            }
            if (policy.keepWithin().isPresent()
                    && taken.isAfter(backups.getFirst()
                            .name()
                            .taken()
                            .minus(policy.keepWithin().get()))) {
                reasons.add("within");
            }
            for (var remaining : counts.entrySet()) {
                var current = remaining.getKey().computeBucketKey(taken);
                boolean first = !current.equals(latest.get(remaining.getKey()));
                if (remaining.getValue() > 0 && (first || backup.equals(backups.getLast()))) {
                    latest.put(remaining.getKey(), current);
                    remaining.setValue(remaining.getValue() - 1);
                    reasons.add(remaining.getKey().toString());
                }
            }
            if (!reasons.isEmpty()) {
                rules.computeIfAbsent(backup, _ -> new LinkedHashSet<>()).addAll(reasons);
            }
        }
    }

    /**
     * Returns the backups that must be deleted to stay within the total size limit. Backups that failed verification go
     * first, so that they cannot displace good backups, and then those of other sides. Otherwise, the oldest go first.
     */
    private Set<StoredBackup> findBackupsOverSizeLimit() {
        var removed = new LinkedHashSet<StoredBackup>();
        long total = newestFirst.stream()
                .filter(backup -> safeguards.containsKey(backup) || rules.containsKey(backup))
                .mapToLong(StoredBackup::size)
                .sum();
        var candidates = new ArrayList<>(newestFirst.reversed());
        candidates.sort(Comparator.comparing(StoredBackup::isCompleteWithoutFailedCheck)
                .thenComparing(StoredBackup::isCurrent));
        for (var backup : candidates) {
            if (policy.maxTotalSize().orElse(Long.MAX_VALUE) >= total) {
                break;
            }
            if (rules.containsKey(backup) && !safeguards.containsKey(backup)) {
                removed.add(backup);
                total -= backup.size();
            }
        }
        return removed;
    }
}
