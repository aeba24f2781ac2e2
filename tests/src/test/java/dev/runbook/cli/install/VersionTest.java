package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the version of a package or checkout is derived from the repository's Git tags. */
class VersionTest {
    private static final Map<String, String> ISOLATED_GIT_ENVIRONMENT =
            Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_SYSTEM", "/dev/null", "GIT_CEILING_DIRECTORIES", "/");

    @TempDir
    private Path directory;

    private void git(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("git", "-c", "user.name=x", "-c", "user.email=x@example.com"));
        command.addAll(List.of(arguments));
        var result = StubArchive.run(directory, ISOLATED_GIT_ENVIRONMENT, command.toArray(String[]::new));
        assertThat(result.status()).as(result.output()).isZero();
    }

    private String version() throws IOException, InterruptedException {
        // A process that another test has just forked can still hold the copy open for writing, which would fail an
        // exec.
        return StubArchive.run(directory, ISOLATED_GIT_ENVIRONMENT, "sh", "src/dist/version")
                .output()
                .strip();
    }

    @Test
    void takesVersionFromGitTagOrElseFromPom() throws IOException, InterruptedException {
        var script = Files.createDirectories(directory.resolve("src/dist")).resolve("version");
        Files.copy(CliRunner.home().resolve("src/dist/version"), script);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        Files.writeString(
                directory.resolve("pom.xml"), "  <version>1.3.0-SNAPSHOT</version>\n      <version>9</version>\n");
        assertThat(version()).isEqualTo("1.3.0-SNAPSHOT");

        git("init", "-q");
        git("add", ".");
        git("commit", "-q", "-m", "first");
        assertThat(version()).isEqualTo("1.3.0-SNAPSHOT");

        git("tag", "v1.2.3");
        git("tag", "another");
        assertThat(version()).isEqualTo("1.2.3");

        git("commit", "-q", "--allow-empty", "-m", "second");
        assertThat(version()).isEqualTo("1.3.0-SNAPSHOT");

        git("tag", "v1.3.0-rc.1");
        assertThat(version()).isEqualTo("1.3.0-rc.1");

        Files.writeString(script, "\n", java.nio.file.StandardOpenOption.APPEND);
        assertThat(version()).isEqualTo("1.3.0-rc.1-dirty");
    }
}
