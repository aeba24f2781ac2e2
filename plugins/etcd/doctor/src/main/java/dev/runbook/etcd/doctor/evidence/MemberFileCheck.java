package dev.runbook.etcd.doctor.evidence;

import dev.runbook.etcd.doctor.evidence.ServiceObservation.MemberFileFault;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks the output of {@code doctor_list_member_files} as etcd checks its files when it starts (etcd: wal.Open). */
final class MemberFileCheck {
    /** Matches a WAL segment with its sequence number, its first index, and the start of its first record. */
    private static final Pattern SEGMENT = Pattern.compile("(?m)^segment=(([0-9a-f]{16})-([0-9a-f]{16})\\.wal) (.*)$");

    private static final Pattern SNAPSHOT = Pattern.compile("(?m)^snapshot=[0-9a-f]{16}-([0-9a-f]{16})\\.snap$");

    /** The type field of the CRC record with which every segment begins. */
    private static final String CRC_RECORD = "0804";

    private MemberFileCheck() {}

    /** Returns the first fault of a member that runs the given version of etcd, if the output lists any files. */
    static Optional<MemberFileFault> findFault(String host, String output, String version) {
        // Since 3.7, etcd starts without a .snap file.
        boolean needsSnapshot = version.matches("3\\.[4-6]\\..*");
        return ServiceQuery.findProperty(output, "missing")
                .map(path -> path + " does not exist, or is empty.")
                .or(() -> ServiceQuery.findProperty(output, "detached")
                        .map(path -> "etcd writes to a file that was deleted, moved or replaced: " + path))
                .or(() -> ServiceQuery.findProperty(output, "files").flatMap(_ -> checkLog(output, needsSnapshot)))
                .map(description -> new MemberFileFault(host, description, false))
                .or(() -> ServiceQuery.findProperty(output, "denied")
                        .map(path ->
                                new MemberFileFault(host, "The user of etcd cannot write to " + path + ".", true)));
    }

    private static Optional<String> checkLog(String output, boolean needsSnapshot) {
        var snapshot =
                SNAPSHOT.matcher(output).results().map(file -> file.group(1)).max(String::compareTo);
        long expected = -1;
        for (var segment : SEGMENT.matcher(output).results().toList().reversed()) {
            long sequence = Long.parseUnsignedLong(segment.group(2), 16);
            if (!segment.group(4).equals(CRC_RECORD) || (expected >= 0 && sequence != expected)) {
                return Optional.of("The write-ahead log is damaged or has a gap at " + segment.group(1) + ".");
            }
            if (segment.group(3).compareTo(snapshot.orElse("0".repeat(16))) <= 0) {
                return Optional.empty();
            }
            expected = sequence - 1;
        }
        if (expected < 0) {
            return Optional.of("The write-ahead log has no segment.");
        }
        if (needsSnapshot) {
            return Optional.of("The write-ahead log does not reach back to a *.snap file.");
        }
        return Optional.empty();
    }
}
