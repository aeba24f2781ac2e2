package dev.runbook.engine.formats.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static final String TEXT = "M\u00fcller\r\n";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFileWithByteOrderMarkLikeCleanFile(String encoding) throws IOException {
        assertThat(read(Files.writeString(directory.resolve("f"), "\uFEFF" + TEXT, Charset.forName(encoding))))
                .isEqualTo(TEXT);
    }

    @Test
    void keepsByteOrderMarkOfContentForHost() throws IOException {
        var file = Files.writeString(directory.resolve("f"), "\uFEFF" + TEXT);
        assertThat(TextFile.readContent(file, "f", _ -> {})).contains("\uFEFF" + TEXT);
    }

    @Test
    void namesCauseOfRefusal() throws IOException {
        var latin = Files.writeString(directory.resolve("f"), TEXT, StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> read(latin)).hasMessage("f is not valid UTF-8 text");
        assertThatThrownBy(() -> read(directory)).hasMessage("f is a directory, not a file");
        assertThatThrownBy(() -> read(Path.of("/dev/zero"))).hasMessage("f is larger than 16 MiB");
    }

    /** A scheduled job gets a copy of each file that the listener receives. */
    @Test
    void reportsOnlySourcesToListener() throws IOException {
        var key = Files.writeString(directory.resolve("key"), "");
        var source = Files.writeString(directory.resolve("source"), "");
        var reported = new ArrayList<Path>();
        var _ = ScopedValue.where(TextFile.READ_LISTENER, reported::add)
                .call(() -> read(key) + TextFile.readSource(source, "source", _ -> {}));
        assertThat(reported).containsExactly(source);
    }

    private static String read(Path file) throws IOException {
        return TextFile.read(file, "f", problem -> new IOException(problem.summary()));
    }
}
