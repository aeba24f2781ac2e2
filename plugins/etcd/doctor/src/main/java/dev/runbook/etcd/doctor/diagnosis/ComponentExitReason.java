package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.doctor.evidence.ComponentLog;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The known reasons for which a component exits, recognized by its fatal log message. */
enum ComponentExitReason {
    UNKNOWN_FLAG("flag provided but not defined|unknown flag"),
    INVALID_SETTING("^invalid \\w* ?value |invalid argument \"|verif(?:y|ying) flags|shadowed by corresponding|error"
            + " processing flag"),
    PORT_IN_USE("address already in use"),
    PERMISSION_DENIED("permission denied"),
    /** The disk was full or read-only. Later messages about unreadable files are consequences. */
    DISK_NOT_WRITABLE("no space left on device|read-only file system|disk quota exceeded"),
    /** A state file of the kubelet is damaged, or was written with other settings or hardware. */
    UNUSABLE_CHECKPOINT("could not restore state from checkpoint"),
    VERSION_TOO_OLD("cannot be downgraded|invalid downgrade|version \"[\\d.]+\" is not supported"),
    DAMAGED_DATA("tocommit\\(\\d+\\) is out of range|crc mismatch|invalid database|checksum error|snapshot file doesn't"
            + " exist|failed to find database snapshot|wal: (?:file|snapshot) not found|wal: max entry"
            + " size|freepages: failed|assertion failed: Page expected|^fatal error: fault|found data"
            + " inconsistency");

    private final Pattern pattern;

    ComponentExitReason(String regex) {
        this.pattern = Pattern.compile(regex);
    }

    static Optional<ComponentExitReason> of(ComponentLog log) {
        return log.findFatalMessage()
                .flatMap(message -> Stream.of(values())
                        .filter(reason -> reason.pattern.matcher(message).find())
                        .findFirst());
    }
}
