package dev.runbook.engine.formats.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SshIncludeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        conf.d/*/config        | a b
        ~/.ssh/conf.?/*/conf*  | a b
        conf.d/[!a]/config     | b
        conf.d/[a-a]/config    | a
        conf.d/.h*/config      | .hidden
        conf.d/*/../a/config   | a a
        conf.d/a/config        | a
        conf.d/{a,b}/config    | ''
        conf.d/[/config        | ''
        conf.d/[b-a]/config    | ''
        missing/*/config       | ''
        """)
    void expandsWildcardsInEveryComponent(String pattern, String expected) throws IOException {
        // Special characters in the path of the home directory must not be treated as wildcards.
        var home = directory.resolve("home[1]");
        var ssh = home.resolve(".ssh");
        for (var name : List.of("b", "a", ".hidden")) {
            var included = Files.createDirectories(ssh.resolve("conf.d").resolve(name));
            Files.writeString(included.resolve("config"), "Host cp1\n  IdentityFile " + name + "\n");
        }
        var config = Files.writeString(ssh.resolve("config"), "Include " + pattern + "\n");

        var settings = SshConfigFile.readUserAndSystemConfigs(Optional.of(config), home, "cp1")
                .values()
                .iterator()
                .next()
                .settings();

        assertThat(String.join(" ", settings.getOrDefault("identityfile", List.of())))
                .isEqualTo(expected);
    }

    @Test
    void readsFileWhoseCommentIsNotUtf8() throws IOException {
        var text = "# M\u00fcller\nHost cp1\n  HostName 192.0.2.1\n";
        var file = Files.writeString(directory.resolve("config"), text, StandardCharsets.ISO_8859_1);

        assertThat(SshConfigFile.readUserAndSystemConfigs(Optional.of(file), directory, "cp1")
                        .values())
                .singleElement()
                .satisfies(config -> assertThat(config.problems()).isEmpty())
                .satisfies(config -> assertThat(config.settings()).containsEntry("hostname", List.of("192.0.2.1")));
    }
}
