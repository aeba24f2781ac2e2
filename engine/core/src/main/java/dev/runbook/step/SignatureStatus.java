package dev.runbook.step;

/** The result of checking who signed the host files of a backup. */
public sealed interface SignatureStatus {
    /** An allowed signer signed the files. */
    record Valid() implements SignatureStatus {}

    /** The operator named no allowed signers. */
    record NotChecked() implements SignatureStatus {}

    /** The operator named allowed signers, and the signature is missing, is wrong, or was made with another key. */
    record Invalid(String reason, String hint) implements SignatureStatus {}
}
