package dev.runbook.cli.manual;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.CommandText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ManualTest {
    /** Pairs of a partial command line and the text that the Tab key must append to it. */
    private static final List<Map.Entry<String, String>> EXPECTED_COMPLETIONS = List.of(
            entry("runbook ap", "ply "),
            entry("runbook backups ve", "rify "),
            entry("runbook backups list --js", "on "),
            entry("runbook apply --st", "rict "),
            entry("runbook apply rej", "oin "),
            entry("runbook apply ow", "n.yml "),
            entry("runbook show restore-l", "ost-quorum "),
            entry("runbook plan -i prod.yml -e to=s3://a/b --json mak", "e-room "),
            entry("runbook schedule render --systemd mai", "ntain "),
            entry("runbook apply drill --tim", "ings "),
            entry("runbook apply restore -e sn", "apshot="),
            entry("runbook apply restore -e snapshot=ow", "n.yml "),
            entry("runbook apply restore -e @ow", "n.yml "),
            entry("runbook plan -i rejoin -e version=3.6.1 downgrade-etcd --extra-vars al", "low="),
            entry("runbook apply own.yml -e t", "eam="));

    @TempDir
    private Path directory;

    private void writeCompletion(String shell, String name) throws IOException {
        Files.writeString(
                directory.resolve(name),
                new CliRunner(directory)
                        .run("completion", shell)
                        .expect(ExitCode.DONE)
                        .stdout());
    }

    private String runAndCaptureOutput(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Types each partial command line and a Tab into an interactive shell on a pseudo-terminal. */
    private void assertCompletions(String shell, String setup) throws IOException, InterruptedException {
        assertThat(Path.of("/usr/bin/zsh")).isExecutable();
        Files.writeString(directory.resolve("own.yml"), "inputs: {team: string, token: secret}\n");
        var launcher = new CliRunner(directory).buildLaunchCommand();
        Files.writeString(
                directory.resolve("setup"),
                "runbook() { " + CommandText.formatCommandLine(launcher) + " \"$@\"; }\n" + setup + "\necho ready\n");
        // Ctrl-T prints the command line between angle brackets and clears it.
        var script = """
            zmodload zsh/zpty; zpty shell "$1"; shift
            zpty -w shell "source ./setup"; zpty -r shell output '*ready*'
            for typed; do
              zpty -w -n shell "$typed"$'\\t\\x14'; zpty -r shell output '*<runbook*>*'
              print -r -- "${${output##*<}%%>*}"
            done
            """;
        var command = new ArrayList<>(List.of("timeout", "120", "zsh", "-f", "-c", script, "zsh", shell));
        EXPECTED_COMPLETIONS.forEach(completion -> command.add(completion.getKey()));

        assertThat(runAndCaptureOutput(command.toArray(String[]::new)).lines())
                .containsExactlyElementsOf(EXPECTED_COMPLETIONS.stream()
                        .map(completion -> completion.getKey() + completion.getValue())
                        .toList());
    }

    @Test
    void completesCommandsOptionsRunbooksAndInputsInBash() throws IOException, InterruptedException {
        writeCompletion("bash", "runbook.bash");

        assertCompletions("bash --norc -i", """
            source ./runbook.bash
            show() { echo "<$READLINE_LINE>"; READLINE_LINE=; }
            bind -x '"\\C-t": show'
            """);
    }

    /** Packages install the script in an fpath directory, from which zsh loads it on the first completion. */
    @Test
    void completesCommandsOptionsRunbooksAndInputsInZsh() throws IOException, InterruptedException {
        writeCompletion("zsh", "_runbook");

        assertCompletions("zsh -f -i", """
            fpath=($PWD $fpath); autoload -U compinit; compinit -u -D
            show() { print -r -- "<$BUFFER>"; BUFFER=; zle accept-line }
            zle -N show; bindkey '^T' show
            """);
    }

    @Test
    void writesManPageForEveryCommand() throws IOException {
        new CliRunner(directory)
                .run("manual", directory.resolve("man1").toString())
                .expect(ExitCode.DONE);

        assertThat(directory.resolve("man1")).isDirectoryContaining("glob:**runbook-backups-list.1");
        assertThat(Files.readString(directory.resolve("man1/runbook-apply.1")))
                .startsWith(".TH RUNBOOK\\-APPLY 1 ")
                .contains(".SH SYNOPSIS\nrunbook apply ", "\\fB\\-i\\fR, \\fB\\-\\-inventory\\fR \\fIFILE\\fR\n")
                .doesNotContain("%n", "$$", "${");
    }
}
