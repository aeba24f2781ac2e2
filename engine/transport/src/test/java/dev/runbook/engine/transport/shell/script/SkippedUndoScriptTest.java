package dev.runbook.engine.transport.shell.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a path change whose blocked undo the operator has given up. */
class SkippedUndoScriptTest {
    @TempDir
    private Path directory;

    @Test
    void rollsBackActionThatWasRetriedAfterSkippedUndo() throws Exception {
        var init = ShellLibrary.buildInitScript(ShellSettings.forDirectory(directory.toString()));
        var script = Files.writeString(directory.resolve("script"), "rb_nonce=N; exec 4>&1\n" + init + """

            cd "$rb_root"
            rb_run=$PWD/runs/one rb_number=-
            set -eu
            mkdir -p "$rb_run" app
            echo first >app/file
            # The first attempt is interrupted before it completes its record.
            (rb_finish_path_change() { exit 0; }; rb_remove_path 1 "$PWD/app/file")
            mv app moved
            mkdir app
            echo second >app/file
            touch "$rb_run/path-1.skip"
            (rb_remove_path 1 "$PWD/app/file")
            test ! -e app/file
            (rb_restore_path 1)
            """);
        var output = directory.resolve("output");

        int status = new ProcessBuilder("sh", script.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();

        assertThat(status).as(Files.readString(output)).isZero();
        assertThat(directory.resolve("app/file")).hasContent("second");
        assertThat(directory.resolve("runs/one/path-1.displaced-1.files/original"))
                .hasContent("first");
    }
}
