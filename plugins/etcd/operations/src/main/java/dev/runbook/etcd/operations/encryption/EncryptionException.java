package dev.runbook.etcd.operations.encryption;

/** Thrown when a part of a key rotation cannot be done. The message is one line, and contains no secret. */
final class EncryptionException extends Exception {
    EncryptionException(String message) {
        super(message);
    }
}
