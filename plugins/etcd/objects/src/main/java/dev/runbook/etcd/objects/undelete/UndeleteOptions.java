package dev.runbook.etcd.objects.undelete;

import java.util.Optional;

/**
 * Specifies how the selected Kubernetes objects are restored.
 *
 * @param includeAll whether to include finished objects and objects that Kubernetes controllers recreate
 * @param overwrite whether to revert modified objects to their state in the backup
 * @param targetNamespace the namespace in which to create a copy
 * @param skipUnreadable whether to continue without the objects that cannot be decoded
 * @param dropUnknownFields whether to drop the fields that runbook or the cluster does not recognize
 * @param allowOtherCluster whether the backup may come from another cluster
 */
public record UndeleteOptions(
        boolean includeAll,
        boolean overwrite,
        Optional<String> targetNamespace,
        boolean skipUnreadable,
        boolean dropUnknownFields,
        boolean allowOtherCluster) {}
