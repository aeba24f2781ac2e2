package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The size of a terminal in columns and rows. */
record TerminalSize(int columns, int rows) {
    static final TerminalSize DEFAULT = new TerminalSize(80, 24);
    private static final long STTY_TIMEOUT_SECONDS = 2;

    /** Returns the terminal's current size. Falls back to the COLUMNS and LINES variables, and then to 80 by 24. */
    static TerminalSize detect(CommandEnvironment environment) {
        return queryStty()
                .orElseGet(() -> new TerminalSize(
                        parsePositive(environment.variables().get("COLUMNS")).orElse(DEFAULT.columns()),
                        parsePositive(environment.variables().get("LINES")).orElse(DEFAULT.rows())));
    }

    private static Optional<TerminalSize> queryStty() {
        try {
            var stty = new ProcessBuilder("stty", "size")
                    .redirectInput(new File("/dev/tty"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!stty.waitFor(STTY_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                stty.destroyForcibly();
                return Optional.empty();
            }
            return parse(new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // Either stty is not installed or there is no terminal.
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Parses the rows and columns that {@code stty size} prints. Zeros mean that the size is unknown. */
    private static Optional<TerminalSize> parse(String size) {
        var fields = size.strip().split(" ", 2);
        return parsePositive(fields[0])
                .flatMap(rows -> parsePositive(fields.length < 2 ? "" : fields[1])
                        .map(columns -> new TerminalSize(columns, rows)));
    }

    private static Optional<Integer> parsePositive(@Nullable String number) {
        return Optional.ofNullable(number)
                .filter(digits -> digits.matches("[1-9][0-9]{0,4}"))
                .map(Integer::valueOf);
    }
}
