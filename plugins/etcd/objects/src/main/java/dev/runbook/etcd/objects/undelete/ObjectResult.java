package dev.runbook.etcd.objects.undelete;

/**
 * The result of restoring one deleted Kubernetes object.
 *
 * @param object the object in the form {@code KIND.GROUP NAMESPACE/NAME}
 * @param reason the reason for the outcome, followed by any notes
 */
public record ObjectResult(String object, Outcome outcome, String reason) {
    /** The state of a Kubernetes object after {@code runbook undelete}. */
    public enum Outcome {
        /** The Kubernetes object was created and then read back from the API server. */
        RESTORED,
        /** An existing Kubernetes object was updated and then read back from the API server. */
        CHANGED,
        /** The object was deleted, because its creation was undone. */
        DELETED,
        /** The Kubernetes object was created or updated, but did not become ready before the timeout. */
        NOT_READY,
        SKIPPED,
        FAILED;

        public boolean isSuccess() {
            return this != NOT_READY && this != FAILED;
        }
    }
}
