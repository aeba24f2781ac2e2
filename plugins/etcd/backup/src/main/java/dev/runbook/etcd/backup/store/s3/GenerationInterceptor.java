package dev.runbook.etcd.backup.store.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;

/**
 * Translates between the generations of Google Cloud Storage and the versions of S3. The header that asks for a listing
 * in the format of S3 is not used, because it is reported to be refused next to an AWS signature.
 */
final class GenerationInterceptor implements ExecutionInterceptor {
    /** Begins a version ID that stands for a generation. */
    private static final String MARK = "generation:";

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (!(context.request() instanceof ListObjectVersionsRequest)
                || context.responseBody().isEmpty()) {
            return context.responseBody();
        }
        try (var body = context.responseBody().get()) {
            var text = new String(body.readAllBytes(), ISO_8859_1);
            if (text.contains("<Generation>") && !text.contains("<VersionId>")) {
                text = text.replace("NextMarker>", "NextKeyMarker>")
                        .replaceAll("<Generation>(\\d+)</Generation>", "<VersionId>" + MARK + "$1</VersionId>")
                        .replaceAll(
                                "<NextGenerationMarker>(\\d+)</NextGenerationMarker>",
                                "<NextVersionIdMarker>" + MARK + "$1</NextVersionIdMarker>");
            }
            return Optional.of(new ByteArrayInputStream(text.getBytes(ISO_8859_1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        var request = context.httpRequest();
        var changed = request.toBuilder();
        findGeneration(request, "versionId")
                .ifPresent(
                        number -> changed.removeQueryParameter("versionId").putRawQueryParameter("generation", number));
        findGeneration(request, "version-id-marker")
                .ifPresent(number -> changed.removeQueryParameter("version-id-marker")
                        .putRawQueryParameter("generation-marker", number)
                        .removeQueryParameter("key-marker")
                        .putRawQueryParameter("marker", request.firstMatchingRawQueryParameters("key-marker")));
        return changed.build();
    }

    private static Optional<String> findGeneration(SdkHttpRequest request, String parameter) {
        return request.firstMatchingRawQueryParameter(parameter)
                .filter(version -> version.startsWith(MARK))
                .map(version -> version.substring(MARK.length()));
    }
}
