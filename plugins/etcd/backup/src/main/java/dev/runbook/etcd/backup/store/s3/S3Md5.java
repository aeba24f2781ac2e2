package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * The MD5 checksum of uploaded data, which every S3 server verifies.
 *
 * @param hex the checksum in hexadecimal, as in an ETag
 */
record S3Md5(String hex) {
    static S3Md5 computeChecksum(byte[] buffer, int length) {
        try {
            var digest = MessageDigest.getInstance("MD5");
            digest.update(buffer, 0, length);
            return new S3Md5(HexFormat.of().formatHex(digest.digest()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available in this JDK", e);
        }
    }

    String toHeaderValue() {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }

    /**
     * Compares the checksum with the ETag in the response. The ETag is an MD5 checksum unless the object is encrypted
     * with a KMS key.
     */
    void verifyAgainstEtag(String subject, @Nullable String etag, @Nullable ServerSideEncryption encryption)
            throws BackupStoreException {
        var stored = etag == null ? "" : etag.replace("\"", "");
        var isMd5 = stored.matches("[0-9a-f]{32}") && (encryption == null || encryption == ServerSideEncryption.AES256);
        if (isMd5 && !stored.equals(hex)) {
            throw BackupStoreException.forCorruptData(
                    subject + ": MD5 checksum mismatch between the uploaded data and the stored data",
                    "try again; if the error persists, check for memory or network faults");
        }
    }
}
