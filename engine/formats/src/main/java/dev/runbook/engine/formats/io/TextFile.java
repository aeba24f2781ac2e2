package dev.runbook.engine.formats.io;

import static dev.runbook.api.model.Problem.onCommandLine;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.api.model.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads the text files of the user, which may be pipes. A {@code name} stands for the file in messages. */
public final class TextFile {
    /** While this value is bound, it receives the path of each source. Keys and passwords are not sources. */
    public static final ScopedValue<Consumer<Path>> READ_LISTENER = ScopedValue.newInstance();

    private static final int MAXIMUM_BYTES = 16 << 20;

    private TextFile() {}

    /** Decodes UTF-8, or the encoding that a byte order mark names. The result has no such mark. */
    public static String decode(InputStream source) throws IOException {
        return new YamlUnicodeReader(new ByteArrayInputStream(readBytes(source))).readAllAsString();
    }

    /** Returns the bytes of a text, which must not exceed the limit. */
    public static byte[] readBytes(InputStream source) throws IOException {
        var bytes = source.readNBytes(MAXIMUM_BYTES + 1);
        if (bytes.length > MAXIMUM_BYTES) {
            throw new TooLargeException();
        }
        return bytes;
    }

    /** Returns the decoded text of a file, or throws the exception that {@code failure} creates. */
    public static <E extends Exception> String read(Path path, String name, Function<Problem, E> failure) throws E {
        try (var in = Files.newInputStream(path)) {
            return decode(in);
        } catch (IOException e) {
            throw failure.apply(describe(e, path, name));
        }
    }

    /** Returns the decoded text of a source, such as a runbook or an inventory, or empty after reporting a problem. */
    public static Optional<String> readSource(Path path, String name, Consumer<Problem> problems) {
        return readSource(path, name, problems, YamlUnicodeReader::new);
    }

    private static Optional<String> readSource(
            Path path, String name, Consumer<Problem> problems, Function<InputStream, Reader> decoder) {
        try (var in = Files.newInputStream(path)) {
            var text = decoder.apply(new ByteArrayInputStream(readBytes(in))).readAllAsString();
            READ_LISTENER.orElse(_ -> {}).accept(path);
            return Optional.of(text);
        } catch (IOException e) {
            problems.accept(describe(e, path, name));
            return Optional.empty();
        }
    }

    /** Like {@link #readSource}, for UTF-8 that becomes the content of a host's file. As in Ansible, a byte order mark stays. */
    public static Optional<String> readContent(Path path, String name, Consumer<Problem> problems) {
        return readSource(path, name, problems, in -> new InputStreamReader(in, UTF_8.newDecoder()));
    }

    /** Returns the lines of one of OpenSSH's files. OpenSSH reads bytes, so a comment may have any encoding. */
    public static List<String> readOpenSshLines(Path path) throws IOException {
        try (var in = Files.newInputStream(path)) {
            var valid = new String(readBytes(in), UTF_8).getBytes(UTF_8);
            return decode(new ByteArrayInputStream(valid)).lines().toList();
        }
    }

    private static final class TooLargeException extends IOException {
        TooLargeException() {
            super("the file is larger than 16 MiB");
        }
    }

    /** Explains a failure to read or decode a file. */
    public static Problem describe(IOException failure, Path path, String name) {
        return switch (failure) {
            case NoSuchFileException _ ->
                onCommandLine(
                        "file-missing",
                        name + " does not exist",
                        "check the path; relative paths are resolved against the current directory");
            case CharacterCodingException _ ->
                onCommandLine("file-not-utf8", name + " is not valid UTF-8 text", "save the file with UTF-8 encoding");
            case TooLargeException _ ->
                onCommandLine(
                        "file-too-large", name + " is larger than 16 MiB", "check that you specified the correct file");
            case IOException _
            when Files.isDirectory(path) ->
                onCommandLine(
                        "file-is-directory",
                        name + " is a directory, not a file",
                        "specify a file inside the directory");
            default ->
                onCommandLine(
                        "file-unreadable",
                        "cannot read " + name + ": "
                                + (failure instanceof AccessDeniedException
                                        ? "permission denied"
                                        : failure.getMessage()),
                        "check the file permissions");
        };
    }
}
