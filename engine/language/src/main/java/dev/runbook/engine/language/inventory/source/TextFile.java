package dev.runbook.engine.language.inventory.source;

import dev.runbook.api.model.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A text file, or the reason why it cannot be read. */
public sealed interface TextFile {
    /** The maximum size of a runbook, inventory or variables file, in bytes. The YAML parser enforces a lower limit. */
    long MAXIMUM_BYTES = 16L * 1024 * 1024;

    /** While this value is bound, it receives the path of each file that is read. */
    ScopedValue<Consumer<Path>> READ_LISTENER = ScopedValue.newInstance();

    record FileContents(String name, String content) implements TextFile {}

    record UnreadableFile(Problem problem) implements TextFile {}

    /** Reads a file as UTF-8. {@code name} is the path as provided on the command line, for messages. */
    static TextFile read(Path path, String name) {
        try {
            if (Files.isDirectory(path)) {
                return createReadError(
                        "file-is-directory",
                        name + " is a directory, not a file",
                        "specify a file inside the directory");
            }
            if (Files.size(path) > MAXIMUM_BYTES) {
                return createReadError(
                        "file-too-large", name + " is too large to read", "check that you specified the correct file");
            }
            READ_LISTENER.orElse(_ -> {}).accept(path);
            var decoder = StandardCharsets.UTF_8.newDecoder();
            return new FileContents(
                    name,
                    decoder.decode(ByteBuffer.wrap(Files.readAllBytes(path))).toString());
        } catch (NoSuchFileException missing) {
            return createReadError(
                    "file-missing",
                    name + " does not exist",
                    "check the path; relative paths are resolved against the current directory");
        } catch (CharacterCodingException coding) {
            return createReadError(
                    "file-not-utf8", name + " is not valid UTF-8 text", "save the file with UTF-8 encoding");
        } catch (IOException failed) {
            return createReadError(
                    "file-unreadable",
                    "cannot read " + name + ": " + failed.getMessage(),
                    "check the file permissions");
        }
    }

    private static TextFile createReadError(String code, String summary, String hint) {
        return new UnreadableFile(Problem.onCommandLine(code, summary, hint));
    }
}
