package dev.runbook.etcd.doctor.diagnosis;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A statement that must be true before the operator is advised to give up data.
 *
 * @param statement the statement, without figures that change while the state persists
 * @param observations what each source shows in support of the statement. The text does not quote the hosts.
 */
public record Premise(String statement, Map<ObservationSource, String> observations) {
    /** Where an observation comes from. Two observations are independent only if their sources differ. */
    public enum ObservationSource {
        /** The files in a data directory. */
        FILES,
        /** The state, the sockets and the open files of the etcd process. */
        PROCESS,
        /** The log of etcd. */
        LOG,
        /** The response of a member to a client. */
        MEMBER,
        /** The view that the other etcd hosts have. */
        PEERS,
        /** The connection from the controller. */
        SSH,
        /** The manifest of a backup. */
        BACKUP
    }

    public Premise {
        observations = Collections.unmodifiableMap(new TreeMap<>(observations));
    }

    static Premise of(String statement) {
        return new Premise(statement, Map.of());
    }

    /** Returns a copy with an observation added, if that observation was made. */
    Premise supportIf(boolean observed, ObservationSource source, String observation) {
        var all = new HashMap<>(observations);
        if (observed) {
            all.putIfAbsent(source, observation);
        }
        return new Premise(statement, all);
    }

    boolean isCorroborated() {
        return observations.size() >= 2;
    }

    String describe() {
        return statement + (observations.isEmpty() ? "" : " (" + String.join("; ", observations.values()) + ")");
    }
}
