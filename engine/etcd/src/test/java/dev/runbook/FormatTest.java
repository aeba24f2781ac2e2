package dev.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import com.palantir.javaformat.java.Formatter;
import com.palantir.javaformat.java.FormatterException;
import com.palantir.javaformat.java.JavaFormatterOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every source file looks as one formatter makes it. A test and no Maven plugin, since a plugin would run in Maven's own
 * JVM, whose compiler need not know Java 25. {@code mvn -pl engine/etcd test -Dtest=FormatTest -Dformat=write} formats.
 */
@Tag("slow")
class FormatTest {
    private final Formatter formatter = Formatter.createFormatter(JavaFormatterOptions.builder()
            .style(JavaFormatterOptions.Style.PALANTIR)
            .build());

    @Test
    void everyFileIsFormatted() throws IOException {
        var write = "write".equals(System.getProperty("format"));
        var other = new ArrayList<Path>();
        for (var file : Sources.java()) {
            if (!formatted(file, write)) {
                other.add(Sources.TOP.relativize(file));
            }
        }
        assertThat(other)
                .as("run: mvn -pl engine/etcd test -Dtest=FormatTest -Dformat=write")
                .isEmpty();
    }

    private boolean formatted(Path file, boolean write) throws IOException {
        var before = Files.readString(file);
        try {
            var after = formatter.formatSourceAndFixImports(before);
            if (write && !after.equals(before)) {
                Files.writeString(file, after);
                return true;
            }
            return after.equals(before);
        } catch (FormatterException e) {
            throw new AssertionError(file + " cannot be parsed", e);
        }
    }
}
