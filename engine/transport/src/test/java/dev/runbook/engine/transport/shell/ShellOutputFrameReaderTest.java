package dev.runbook.engine.transport.shell;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.shell.wire.ShellOutputDelimiter;
import dev.runbook.engine.transport.shell.wire.ShellOutputFrameReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellOutputFrameReaderTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\n\n", "a\nb\n", "\nn", "\nnonc\nnonc", "a nonce\n\nn\nx"})
    void streamsDataThatResemblesMarkerWithEveryPacketSize(String data) throws IOException {
        var output = ("\nnonce stream\n" + data + "\nnonce end\n").getBytes(US_ASCII);
        for (int size = 1; size <= output.length; size++) {
            var markers = new LinkedBlockingQueue<ShellOutputDelimiter>();
            var received = new ByteArrayOutputStream();
            var reader = new ShellOutputFrameReader("nonce", "nonce", markers, 100, false);
            reader.sendDataTo(received);

            for (int start = 0; start < output.length; start += size) {
                var packet = Arrays.copyOfRange(output, start, start + size);
                reader.onData(packet, Math.min(size, output.length - start));
            }

            assertThat(received.toString(US_ASCII)).isEqualTo(data);
            assertThat(markers).map(ShellOutputDelimiter::type).containsExactly("stream", "end");
        }
    }
}
