package dev.runbook.etcd.operations;

import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.EtcdConfigFile;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.List;
import java.util.Optional;

/** The member list of a restore. The plan shows it once, although later steps write it into a file on every host. */
record RestoredMemberList(String initialCluster) {
    /** Reads and writes the flags of etcd in one file format. */
    private interface FlagWriter {
        /** Returns {@code before} with the flag, if {@code after} gives the flag that value. */
        String adopt(String before, String after, String flag, String value) throws MemberConfigException;
    }

    private static final List<FlagWriter> FORMATS = List.of(
            RestoredMemberList::adoptInManifest,
            RestoredMemberList::adoptInConfigFile,
            RestoredMemberList::adoptInEnvironmentFile);

    /** Returns the diff as if the file already had the member list and its state. */
    FileDiff omitFrom(FileDiff diff) {
        for (var format : FORMATS) {
            try {
                var before = format.adopt(diff.before(), diff.after(), "initial-cluster", initialCluster);
                before = format.adopt(before, diff.after(), "initial-cluster-state", "existing");
                if (!before.equals(diff.before())) {
                    return new FileDiff(diff.path(), before, diff.after());
                }
            } catch (MemberConfigException _) {
                // The file has another format. If no format fits, the whole diff is shown.
            }
        }
        return diff;
    }

    private static String adoptInManifest(String before, String after, String flag, String value)
            throws MemberConfigException {
        return StaticPodManifest.parse(after).flag(flag).equals(Optional.of(value))
                ? StaticPodManifest.parse(before).withFlag(flag, value).text()
                : before;
    }

    private static String adoptInConfigFile(String before, String after, String flag, String value)
            throws MemberConfigException {
        return value.equals(EtcdConfigFile.parse(after).flags().get(flag))
                ? EtcdConfigFile.parse(before).withFlag(flag, value).text()
                : before;
    }

    private static String adoptInEnvironmentFile(String before, String after, String flag, String value)
            throws MemberConfigException {
        var variable = EtcdFlags.toVariableName(flag);
        return value.equals(EnvironmentFile.parse(after).values().get(variable))
                ? EnvironmentFile.parse(before).withVariable(variable, value).text()
                : before;
    }
}
