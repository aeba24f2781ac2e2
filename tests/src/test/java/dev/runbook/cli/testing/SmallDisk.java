package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A state directory on a file system of its own, which exists only for one process. */
public record SmallDisk(Path state) {
    static final String FILLED_MESSAGE = "the test has filled the disk";

    /** Returns a step, in YAML flow style, that uses up all free space. It runs on a local host, and cannot fail the run. */
    public String formatFillingStep(String host) {
        return "{hosts: " + host + ", on_failure: continue, command: {argv: [sh, -c, 'cat /dev/zero >>" + state
                + "/filler'], read_only: true}}";
    }

    /** Runs a command with a disk of the given size, such as {@code 8m}. */
    public CliResult run(String size, List<String> arguments) {
        return run(size, Main.class, arguments);
    }

    /** Runs a command with {@code --json}, and fills the disk after the first journal record in which a regular expression is found. */
    public CliResult runAndFillAfter(String record, String size, List<String> arguments) {
        var result = run(
                size,
                CrashPointMain.class,
                Stream.concat(Stream.of(record, "fill"), arguments.stream()).toList());
        assertThat(result.stderr()).as("%s", result).contains(FILLED_MESSAGE + ": No space left on device");
        return result;
    }

    private CliResult run(String size, Class<?> main, List<String> arguments) {
        var mount = "mount -t tmpfs -o mode=700,size=" + size + " tmpfs \"$0\" && exec \"$@\"";
        return new CliRunner(state)
                .runUnder(List.of("unshare", "--mount", "sh", "-c", mount, state.toString()), main, arguments);
    }
}
