package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.wal.WalRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The active alarms, which decide whether etcd refuses a request that is already in its log. */
final class ActiveAlarms {
    private final Set<Alarm> alarms;
    private boolean full;
    private boolean corrupt;

    ActiveAlarms(List<Alarm> initial) {
        alarms = new HashSet<>(initial);
        update();
    }

    void apply(WalRequest.SetAlarm request) {
        if (request.active()) {
            alarms.add(request.alarm());
        } else {
            alarms.remove(request.alarm());
        }
        update();
    }

    private void update() {
        full = alarms.stream().anyMatch(alarm -> alarm.type().equals("NOSPACE"));
        corrupt = alarms.stream().anyMatch(alarm -> alarm.type().equals("CORRUPT"));
    }

    /** Returns whether etcd refuses a request (etcd: applierV3Capped and applierV3Corrupt). */
    boolean isRefused(WalRequest request) {
        return (corrupt && !(request instanceof WalRequest.SetAlarm)) || (full && needsSpace(request));
    }

    private static boolean needsSpace(WalRequest request) {
        // etcd does not count the puts in nested transactions.
        return request instanceof WalRequest.Transaction transaction
                ? Stream.concat(transaction.success().stream(), transaction.failure().stream())
                        .anyMatch(WalRequest.Put.class::isInstance)
                : request instanceof WalRequest.Put || request instanceof WalRequest.GrantLease;
    }
}
