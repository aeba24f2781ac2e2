package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectNameValidator;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The data of a bucket that a plain listing omits: earlier versions of objects, and unfinished multipart uploads. */
record S3Leftovers(S3Bucket bucket) {
    List<StoredObject> listEarlierVersions(String prefix) throws BackupStoreException {
        return toEarlierVersions(listVersions(prefix)).stream()
                .map(this::toObject)
                .toList();
    }

    List<StoredObject> listOriginals(String prefix) throws BackupStoreException {
        var pages = listVersions(prefix);
        var oldest = new TreeMap<String, ObjectVersion>();
        toEarlierVersions(pages).forEach(version -> oldest.putIfAbsent(version.key(), version));
        for (var page : pages) {
            for (var version : page.versions()) {
                var original = oldest.get(version.key());
                if (Objects.equals(version.isLatest(), true)
                        && original != null
                        && Objects.equals(original.eTag(), version.eTag())) {
                    oldest.remove(version.key());
                }
            }
        }
        return oldest.values().stream().map(this::toObject).toList();
    }

    /** S3 lists the newest version first, which decides between versions of the same second. */
    private List<ObjectVersion> toEarlierVersions(List<ListObjectVersionsResponse> pages) {
        return pages.reversed().stream()
                .flatMap(page -> page.versions().reversed().stream())
                .filter(version -> Objects.equals(version.isLatest(), false))
                .filter(version -> ObjectNameValidator.isValidObjectName(bucket.toName(version.key())))
                .sorted(Comparator.comparing(ObjectVersion::key).thenComparing(ObjectVersion::lastModified))
                .toList();
    }

    private StoredObject toObject(ObjectVersion version) {
        return new StoredObject(
                bucket.toName(version.key()), version.size(), version.lastModified(), Optional.of(version.versionId()));
    }

    private List<ListObjectVersionsResponse> listVersions(String prefix) throws BackupStoreException {
        var markers = new HashSet<String>();
        return listIfImplemented(
                "s3:ListBucketVersions",
                s3 -> s3
                        .listObjectVersionsPaginator(
                                request -> request.bucket(bucket.name()).prefix(bucket.toKey(prefix)))
                        .stream()
                        .map(page -> requireUsable(page, markers)));
    }

    /** A server that ignores the markers would send its first page for ever. */
    private ListObjectVersionsResponse requireUsable(ListObjectVersionsResponse page, Set<String> markers) {
        if (toEarlierVersions(List.of(page)).stream().anyMatch(version -> version.versionId() == null)) {
            throw S3Bucket.createInvalidResponseError(
                    "IncompleteListing", "the server lists versions without their IDs");
        }
        boolean advances = markers.add(page.nextKeyMarker() + " " + page.nextVersionIdMarker());
        return S3Bucket.requireContinuation(page, page.isTruncated(), advances ? page.nextKeyMarker() : null);
    }

    void deleteEarlierVersions(List<String> names) throws BackupStoreException {
        var versions = new ArrayList<StoredObject>();
        var markers = new ArrayList<DeleteMarkerEntry>();
        for (var name : names) {
            var key = bucket.toKey(name);
            var pages = listVersions(ObjectNameValidator.validateObjectName(name));
            toEarlierVersions(pages).stream()
                    .filter(version -> version.key().equals(key))
                    .map(this::toObject)
                    .forEach(versions::add);
            pages.stream()
                    .flatMap(page -> page.deleteMarkers().stream())
                    .filter(marker -> marker.key().equals(key))
                    .forEach(markers::add);
        }
        for (var version : versions) {
            bucket.requireUnlocked(version.name(), version.version());
        }
        for (var version : versions) {
            bucket.deleteObject(version.name(), version.version());
        }
        // The delete markers go last, because a remaining version would otherwise become the current one.
        for (var marker : markers) {
            bucket.deleteObject(bucket.toName(marker.key()), Optional.of(marker.versionId()));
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
        return listIfImplemented(
                "s3:ListBucketMultipartUploads",
                s3 -> s3
                        .listMultipartUploadsPaginator(
                                request -> request.bucket(bucket.name()).prefix(prefix))
                        .stream()
                        .flatMap(
                                page -> S3Bucket.requireContinuation(page, page.isTruncated(), page.nextKeyMarker())
                                        .uploads()
                                        .stream()));
    }

    private UnfinishedUpload describe(MultipartUpload upload) throws BackupStoreException {
        var name = bucket.toName(upload.key());
        // SeaweedFS does not report when an upload began.
        var started = Optional.ofNullable(upload.initiated());
        try {
            var parts = listIfImplemented(
                    "s3:ListMultipartUploadParts",
                    s3 -> s3
                            .listPartsPaginator(request -> request.bucket(bucket.name())
                                    .key(upload.key())
                                    .uploadId(upload.uploadId()))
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
