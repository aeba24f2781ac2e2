package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectNameValidator;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The data of a bucket that a plain listing omits: earlier versions of objects, and unfinished multipart uploads. */
record S3Leftovers(S3Bucket bucket) {
    List<StoredObject> listEarlierVersions(String prefix) throws BackupStoreException {
        return toEarlierVersions(listVersions(prefix));
    }

    private List<StoredObject> toEarlierVersions(List<ListObjectVersionsResponse> pages) {
        var newestFirst = pages.stream()
                .flatMap(page -> page.versions().stream())
                .filter(version -> Objects.equals(version.isLatest(), false))
                .map(version -> new StoredObject(
                        bucket.toName(version.key()),
                        version.size(),
                        version.lastModified(),
                        Optional.of(version.versionId())))
                .filter(version -> ObjectNameValidator.isValidObjectName(version.name()))
                .toList();
        return newestFirst.reversed().stream()
                .sorted(Comparator.comparing(StoredObject::name).thenComparing(StoredObject::modified))
                .toList();
    }

    private List<ListObjectVersionsResponse> listVersions(String prefix) throws BackupStoreException {
        return listIfImplemented("s3:ListBucketVersions", s3 -> s3
                .listObjectVersionsPaginator(
                        request -> request.bucket(bucket.name()).prefix(bucket.toKey(prefix)))
                .stream()
                .map(page -> S3Bucket.requireContinuation(page, page.isTruncated(), page.nextKeyMarker())));
    }

    void deleteEarlierVersions(String name) throws BackupStoreException {
        var pages = listVersions(name);
        for (var version : toEarlierVersions(pages)) {
            if (version.name().equals(name)) {
                bucket.requireUnlocked(name, version.version());
                bucket.deleteObject(name, version.version());
            }
        }
        // The delete markers go last, because a remaining version would otherwise become the current one.
        for (var page : pages) {
            for (var marker : page.deleteMarkers()) {
                if (marker.key().equals(bucket.toKey(name))) {
                    bucket.deleteObject(name, Optional.of(marker.versionId()));
                }
            }
        }
    }

    List<UnfinishedUpload> listUnfinishedUploads() throws BackupStoreException {
        var prefix = bucket.location().prefix();
        var found = listUploads(prefix);
        if (found.isEmpty() && !prefix.isEmpty()) {
            try {
                // MinIO takes a prefix for the name of one object, and lists everything only without a prefix.
                found = listUploads("");
            } catch (BackupStoreException e) {
                requireKind(e, FailureKind.DENIED);
            }
        }
        var uploads = new ArrayList<UnfinishedUpload>();
        for (var upload : found) {
            if (upload.key().startsWith(prefix)) {
                uploads.add(describe(upload));
            }
        }
        return uploads;
    }

    private List<MultipartUpload> listUploads(String prefix) throws BackupStoreException {
        return listIfImplemented("s3:ListBucketMultipartUploads", s3 -> s3
                .listMultipartUploadsPaginator(
                        request -> request.bucket(bucket.name()).prefix(prefix))
                .stream()
                .flatMap(page ->
                        S3Bucket.requireContinuation(page, page.isTruncated(), page.nextKeyMarker())
                                .uploads()
                                .stream()));
    }

    private UnfinishedUpload describe(MultipartUpload upload) throws BackupStoreException {
        var name = bucket.toName(upload.key());
        // SeaweedFS does not report when an upload began.
        var started = Optional.ofNullable(upload.initiated());
        try {
            var parts = listIfImplemented("s3:ListMultipartUploadParts", s3 -> s3
                    .listPartsPaginator(request ->
                            request.bucket(bucket.name()).key(upload.key()).uploadId(upload.uploadId()))
                    .parts()
                    .stream());
            return new UnfinishedUpload(
                    name,
                    upload.uploadId(),
                    Optional.of(parts.stream().mapToLong(Part::size).sum()),
                    Stream.concat(started.stream(), parts.stream().map(Part::lastModified))
                            .max(Comparator.naturalOrder()));
        } catch (BackupStoreException e) {
            requireKind(e, FailureKind.DENIED);
            return new UnfinishedUpload(name, upload.uploadId(), Optional.empty(), started);
        }
    }

    void abortUpload(UnfinishedUpload upload) throws BackupStoreException {
        try {
            bucket.sendRequest(
                    "s3:AbortMultipartUpload",
                    upload.name(),
                    s3 -> s3.abortMultipartUpload(request -> request.bucket(bucket.name())
                            .key(bucket.toKey(upload.name()))
                            .uploadId(upload.id())));
        } catch (BackupStoreException e) {
            requireKind(e, FailureKind.MISSING);
        }
    }

    /** A server without the feature has nothing to list. rclone answers NoSuchUpload instead of an empty list. */
    private <T> List<T> listIfImplemented(String permission, Function<S3Client, Stream<T>> request)
            throws BackupStoreException {
        return bucket.sendRequest(permission, "", s3 -> {
            try {
                return request.apply(s3).toList();
            } catch (S3Exception e) {
                if (S3ErrorTranslator.isNotImplemented(e)
                        || S3ErrorTranslator.getErrorCode(e).equals("NoSuchUpload")) {
                    return List.<T>of();
                }
                throw e;
            }
        });
    }

    private static void requireKind(BackupStoreException failure, FailureKind kind) throws BackupStoreException {
        if (failure.kind() != kind) {
            throw failure;
        }
    }
}
