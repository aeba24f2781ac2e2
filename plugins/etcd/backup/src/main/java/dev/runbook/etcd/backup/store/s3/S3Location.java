package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreUrl;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The location and settings parsed from an S3 store URL.
 *
 * @param prefix the key prefix, which is empty or ends with a slash
 * @param endpoint the URL of a server other than AWS
 * @param pathStyle whether requests name the bucket in the path instead of the host name
 * @param ca the file with the CA certificates that verify the server, replacing the JDK's trust store
 * @param encryption the server-side encryption, {@code AES256} or {@code aws:kms}, or empty to use the bucket's default
 * @param query the options as the user wrote them, with the question mark, or an empty string
 */
record S3Location(
        String bucket,
        String prefix,
        Optional<URI> endpoint,
        Optional<String> region,
        boolean pathStyle,
        Optional<Path> ca,
        Optional<String> encryption,
        Optional<String> kmsKey,
        Optional<String> profile,
        String query) {
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{1,61}[A-Za-z0-9]");

    static S3Location parse(String text) throws BackupStoreException {
        var url = BackupStoreUrl.parse(
                text, Set.of("endpoint", "region", "path_style", "ca", "sse", "kms_key", "profile"));
        if (url.user().isPresent() || url.port().isPresent()) {
            throw BackupStoreException.forInvalidArgument(
                    "an S3 store URL must start with the bucket name, not with a user or server",
                    "use the form s3://BUCKET/PREFIX?endpoint=https://HOST:PORT");
        }
        if (!BUCKET.matcher(url.host()).matches()) {
            throw BackupStoreException.forInvalidArgument(
                    "invalid bucket name \"" + url.host() + "\"", "use the form s3://BUCKET/PREFIX");
        }
        var endpoint = url.option("endpoint");
        if (endpoint.isPresent() && !endpoint.get().matches("https?://[^/@?#]+(/[^@?#]*)?")) {
            throw BackupStoreException.forInvalidArgument(
                    "the `endpoint` option in the store URL is not a valid HTTP or HTTPS URL",
                    "use the form endpoint=https://HOST:PORT");
        }
        var encryption = url.option("sse");
        if (encryption.isPresent() && !Set.of("AES256", "aws:kms").contains(encryption.get())) {
            throw BackupStoreException.forInvalidArgument(
                    "unsupported server-side encryption sse=" + encryption.get() + " in the store URL",
                    "use sse=AES256 or sse=aws:kms");
        }
        if (url.option("kms_key").isPresent() && !encryption.equals(Optional.of("aws:kms"))) {
            throw BackupStoreException.forInvalidArgument(
                    "the `kms_key` option in the store URL requires sse=aws:kms", "add sse=aws:kms to the store URL");
        }
        return new S3Location(
                url.host(),
                url.path().isEmpty() ? "" : url.path() + "/",
                endpoint.map(URI::create),
                url.option("region"),
                url.getBooleanOption("path_style").orElse(endpoint.isPresent()),
                url.option("ca").map(Path::of),
                encryption,
                url.option("kms_key"),
                url.option("profile"),
                text.replaceFirst("^[^?]*", ""));
    }

    String url() {
        return "s3://" + bucket
                + (prefix.isEmpty()
                        ? ""
                        : "/" + BackupStoreUrl.percentEncodePath(prefix.substring(0, prefix.length() - 1)));
    }
}
