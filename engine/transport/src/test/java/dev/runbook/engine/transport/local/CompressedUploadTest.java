package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.transport.Hashes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests uploads to hosts that have zstd, only gzip, or neither. */
@Tag("root")
@Timeout(30)
class CompressedUploadTest extends HiddenCommandsTestBase {
    @ParameterizedTest
    @ValueSource(strings = {"", "zstd", "zstd gzip"})
    void uploadsFileWhenCompressionToolsAreMissing(String hiddenCommands) throws Exception {
        var bytes = "Deployment, Pod, Secret, ".repeat(200_000).getBytes(StandardCharsets.US_ASCII);
        var source = Files.write(directory.resolve("source"), bytes);
        // A partial file from an earlier attempt must be reused only if its content matches.
        Files.write(directory.resolve("sent.part"), new byte[2_000_000]);
        try (var node = openNode(hiddenCommands, "/dev/null")) {
            var send = new TransferAction.SendFile(
                    source, directory + "/sent", bytes.length, Hashes.sha256(bytes), new PathAttributes("0600", 0, 0));
            assertThat(execute(node, send)).isInstanceOf(ActionResult.SuccessResult.class);
        }
        assertThat(Files.readAllBytes(directory.resolve("sent"))).isEqualTo(bytes);
    }

    /**
     * The host's decompression commands are replaced by stubs that produce no output, so a file arrives only if it is
     * sent uncompressed.
     */
    @ParameterizedTest
    @CsvSource({"0, true", "2000000, false"})
    void compressesOnlyCompressibleFiles(int trailingZeros, boolean arrives) throws Exception {
        var bytes = new byte[8_000_000];
        new Random(2).nextBytes(bytes);
        Arrays.fill(bytes, bytes.length - trailingZeros, bytes.length, (byte) 0);
        var source = Files.write(directory.resolve("source"), bytes);
        try (var node = openNode("zstd gzip", "/bin/true")) {
            var send = new TransferAction.SendFile(
                    source, directory + "/sent", bytes.length, Hashes.sha256(bytes), new PathAttributes("0600", 0, 0));
            assertThat(execute(node, send) instanceof ActionResult.SuccessResult)
                    .isEqualTo(arrives);
        }
    }
}
