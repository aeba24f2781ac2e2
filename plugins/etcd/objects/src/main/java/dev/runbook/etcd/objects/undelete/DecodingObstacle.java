package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.StoredObject;

/** The reason why an object cannot be restored from its stored value. */
public enum DecodingObstacle {
    KMS(
            "its value is encrypted, and no KMS plugin has decrypted it",
            "only a KMS plugin can decrypt these values. Pass -i with a control plane host that has curl, and whose plugin is running and has the key"),
    MISSING_KEY(
            "its value is encrypted, and the key is missing",
            "pass --encryption-config FILE to decrypt objects that are encrypted at rest"),
    CBOR(
            "its value is stored as CBOR, which runbook cannot decode",
            "runbook cannot decode CBOR (the feature gate CBORServingAndStorage). Create these objects again from their manifests, or restore the whole cluster from a backup"),
    MISSING_OR_INVALID(
            "its earlier value is older than the log, or cannot be decoded",
            "pass --from with a backup that has usable values of these objects");

    private final String reason;
    private final String advice;

    DecodingObstacle(String reason, String advice) {
        this.reason = reason;
        this.advice = advice;
    }

    /** Classifies a value that could not be decoded, after an attempt to decrypt it. */
    static DecodingObstacle of(StoredObject value) {
        if (value instanceof StoredObject.EncryptedValue encrypted) {
            return encrypted.provider().equals("kms") ? KMS : MISSING_KEY;
        }
        return value instanceof StoredObject.CborValue ? CBOR : MISSING_OR_INVALID;
    }

    /** Returns a clause about one object. */
    public String reason() {
        return reason;
    }

    /** Returns a hint that starts in lowercase and has no final period. */
    public String advice() {
        return advice;
    }
}
