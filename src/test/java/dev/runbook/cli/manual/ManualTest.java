package dev.runbook.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(ControlPlanes.NO_FLEET)
@Tag("slow")
class ManualTest {
    /** What one types, with what the last word may become. */
    private static final Map<String, String> TYPED =
            Map.of("runbook ap", "apply", "runbook backups ve", "verify", "runbook apply --st", "--strict");

    @TempDir
    private Path folder;

    private void writeCompletion(String shell, String name) throws IOException {
        Files.writeString(
                folder.resolve(name),
                new Program(folder)
                        .run("completion", shell)
                        .expect(ExitCode.DONE)
                        .stdout());
    }

    private String output(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void bashCompletesCommandsAndOptions() throws IOException, InterruptedException {
        writeCompletion("bash", "runbook.bash");
        for (var typed : TYPED.entrySet()) {
            var script = "source runbook.bash; COMP_WORDS=(" + typed.getKey()
                    + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _complete_runbook; echo \"${COMPREPLY[@]}\"";
            assertThat(output("bash", "-c", script).strip()).as(typed.getKey()).isEqualTo(typed.getValue());
        }
    }

    /** A package puts the file in a folder of fpath, from where zsh loads it when the first word is completed. */
    @Test
    void zshCompletesCommandsAndOptions() throws IOException, InterruptedException {
        assertThat(Path.of("/usr/bin/zsh")).isExecutable();
        writeCompletion("zsh", "_runbook");
        Files.writeString(folder.resolve("typed.zsh"), """
            fpath=($PWD $fpath); autoload -U compinit; compinit -u -D
            show() { print -r -- "<$BUFFER>"; BUFFER=; zle accept-line }
            zle -N show; bindkey '^X' show
            print ready
            """);
        for (var typed : TYPED.entrySet()) {
            var script = """
                zmodload zsh/zpty; zpty shell "zsh -f -i"
                zpty -w shell "source ./typed.zsh"; zpty -r shell output '*ready*'
                zpty -w -n shell "$1"$'\\t\\x18'; zpty -r shell output '*<*>*'
                print -r -- "$output"
                """;
            assertThat(output("zsh", "-f", "-c", script, "zsh", typed.getKey()))
                    .contains(" " + typed.getValue() + " >")
                    .doesNotContain("not found");
        }
    }

    @Test
    void everyCommandHasAPage() throws IOException {
        new Program(folder).run("manual", folder.resolve("man1").toString()).expect(ExitCode.DONE);

        assertThat(folder.resolve("man1")).isDirectoryContaining("glob:**runbook-backups-list.1");
        assertThat(Files.readString(folder.resolve("man1/runbook-apply.1")))
                .startsWith(".TH RUNBOOK\\-APPLY 1 ")
                .contains(".SH SYNOPSIS\nrunbook apply ", "\\fB\\-i\\fR, \\fB\\-\\-inventory\\fR \\fIFILE\\fR\n")
                .doesNotContain("%n", "$$", "${");
    }
}
