package dev.runbook.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.formats.text.OutputStyle;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ProgressTickerTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Terminal terminal = new Terminal(
            CommandEnvironment.ofProcess()
                    .withStreams(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)),
            OutputStyle.PLAIN,
            true,
            Optional.empty(),
            Optional.empty());

    @Test
    void reportsLongOperationOnStandardError() throws InterruptedException {
        var descriptionRequested = new CountDownLatch(1);
        try (var _ = new ProgressTicker(terminal, Duration.ofSeconds(1), () -> {
            descriptionRequested.countDown();
            return "Reading";
        })) {
            descriptionRequested.await();
        }
        assertThat(err.toString(UTF_8)).startsWith("Reading: 1 s elapsed\n");
        assertThat(out.size()).isZero();
    }

    @Test
    void printsNoProgressWhenOperationFinishesImmediately() {
        ProgressTicker.start(terminal, () -> "Reading").close();
        assertThat(err.size()).isZero();
    }
}
