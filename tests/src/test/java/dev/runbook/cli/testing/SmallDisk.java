package dev.runbook.cli.testing;

import java.nio.file.Path;
import java.util.List;

/** A state directory on a file system of its own, which exists only for one process. */
public record SmallDisk(Path state) {
    /** Returns a step, in YAML flow style, that uses up all free space. It runs on a local host, and cannot fail the run. */
    public String formatFillingStep(String host) {
        return "{hosts: " + host + ", on_failure: continue, command: {argv: [sh, -c, 'cat /dev/zero >>" + state
                + "/filler'], read_only: true}}";
    }

    /** Runs a command with a disk of the given size, such as {@code 8m}. */
    public CliResult run(String size, List<String> arguments) {
        var mount = "mount -t tmpfs -o mode=700,size=" + size + " tmpfs \"$0\" && exec \"$@\"";
        return new CliRunner(state)
                .runUnder(List.of("unshare", "--mount", "sh", "-c", mount, state.toString()), arguments);
    }
}
