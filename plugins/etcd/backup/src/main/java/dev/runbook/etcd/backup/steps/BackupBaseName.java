package dev.runbook.etcd.backup.steps;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Computes the base name of a run's backup. All steps of a run that write to the same store use the same base name. */
final class BackupBaseName {
    private static final Pattern RECIPIENT = Pattern.compile("age1[02-9ac-hj-np-z]{58}");

    private BackupBaseName() {}

    /**
     * Returns the backup's name without file extensions.
     *
     * @param store the URL or directory of the store, whose last segment is the cluster name
     * @param explicitName the name that the runbook specifies for the step, if any
     */
    static String computeBaseName(ControlPlaneContext context, String store, Optional<String> explicitName) {
        return explicitName.orElseGet(
                () -> BackupName.generateForRun(store, context.run()).baseName());
    }

    static void validateStoreAndName(String store, Optional<String> explicitName) {
        BackupName.validateStoreUrl(store);
        if (explicitName.isPresent() && BackupName.parse(explicitName.get()).isEmpty()) {
            throw new IllegalArgumentException(
                    "backup_name must have the form CLUSTER-TIME-rREVISION[-ID], such as prod-20261218T145500Z-r12345-5f3a9c1e, but"
                            + " got \""
                            + explicitName.get() + "\"");
        }
    }

    static boolean isStoreUrl(String location) {
        return location.contains("://");
    }

    /** Rejects a value that is not an age public key. The message omits the value, which might be a secret key. */
    static void checkRecipients(List<String> recipients) {
        for (var recipient : recipients) {
            if (!RECIPIENT.matcher(recipient).matches()) {
                throw new IllegalArgumentException("encrypt_to entry " + (recipients.indexOf(recipient) + 1)
                        + " is not an age public key; expected age1..., as printed by `age-keygen -y KEYFILE`");
            }
        }
    }
}
