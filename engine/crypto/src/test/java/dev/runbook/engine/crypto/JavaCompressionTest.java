package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.v3.zstd.ZstdInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests compression without the native library. That needs another process, because a JVM loads the library once. */
class JavaCompressionTest {
    private static final String TEXT = "compressed without native code\n".repeat(100);

    /** Writes the compressed text to a file. */
    static final class Compressor {
        private Compressor() {}

        public static void main(String[] arguments) throws IOException {
            try (var out = EncodingStreams.compress(Files.newOutputStream(Path.of(arguments[0])), 1)) {
                out.write(TEXT.getBytes(UTF_8));
            }
        }
    }

    @Test
    void compressesWhenNativeLibraryCannotBeLoaded(@TempDir Path directory) throws Exception {
        var file = directory.resolve("text.zst");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dio.airlift.compress.v3.disable-native=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Compressor.class.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        try (var in = ZstdInputStream.create(Files.newInputStream(file))) {
            assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo(TEXT);
        }
    }
}
