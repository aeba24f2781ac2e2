package dev.runbook.etcd.cluster.snapshot;

/** The result of checking who signed the host files of a backup. */
public sealed interface SignatureStatus {
    /** The backup's host files were signed by an allowed signer. */
    record ValidSignature() implements SignatureStatus {}

    /** The backup's signature was not checked, because no allowed signers are configured. */
    record UnverifiedSignature() implements SignatureStatus {}

    /** The backup's signature is missing, is invalid, or was not made by one of the allowed signers. */
    record InvalidSignature(String reason, String hint) implements SignatureStatus {}
}
