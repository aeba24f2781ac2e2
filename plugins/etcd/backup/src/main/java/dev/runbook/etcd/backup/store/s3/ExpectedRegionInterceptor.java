package dev.runbook.etcd.backup.store.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/** Garage names its region only in an element of the error that the SDK drops. This adds it to the message, as AWS does. */
final class ExpectedRegionInterceptor implements ExecutionInterceptor {
    private static final Pattern ERROR =
            Pattern.compile("(AuthorizationHeaderMalformed.*?)(</Message>.*<Region>([\\w.-]+)<)", Pattern.DOTALL);

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (context.httpResponse().statusCode() != 400 || context.responseBody().isEmpty()) {
            return context.responseBody();
        }
        try (var body = context.responseBody().get()) {
            var text = ERROR.matcher(new String(body.readNBytes(64 << 10), ISO_8859_1))
                    .replaceFirst("$1; expecting '$3'$2");
            return Optional.of(new ByteArrayInputStream(text.getBytes(ISO_8859_1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
