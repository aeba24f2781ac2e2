package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Traces the system calls of the controller and a local host, to check that no change can reach the disk before its
 * intent. Killing a process cannot show a missing sync, because the page cache survives.
 */
@Tag("slow")
class IntentBeforeActionTest {
    private static final String CHANGES = "rename|link|unlink|symlink|mkdir|rmdir|f?chmod|[fl]?chown|utimens";
    private static final Pattern CALL = Pattern.compile("(\\d+) +(.*)");

    /** Step N changes the path target-N. The file steps share one batch. */
    private static final String RUNBOOK = """
        hosts: all
        steps:
          - copy: {dest: /var/lib/target-0, content: replaced}
          - copy: {dest: /var/lib/target-1, content: created}
          - file: {path: /var/lib/target-2, mode: "0700"}
          - file: {path: /var/lib/target-3, state: absent}
          - file: {path: /var/lib/target-4, state: directory}
          - file: {path: /var/lib/target-5, state: link, src: /etc}
          - command: {argv: [mkdir, /var/lib/target-6], undo: [rmdir, /var/lib/target-6]}
          - command: {argv: ["false"], read_only: true}
        """;

    private static final int FILE_STEPS = 6;

    @TempDir
    private Path directory;

    @Test
    void syncsEveryIntentBeforeItsChangeAndBeforeItsUndo() throws IOException {
        var calls = traceRun();
        int failure = indexOf(calls, 0, "^write.*journal.jsonl>.*rollback");
        assertThat(calls.subList(0, indexOf(calls, 0, "^write.*journal.jsonl>")))
                .withFailMessage("the directory of the run is not synced before the journal is written")
                .anyMatch(call -> call.matches("fsync\\(\\d+<[^>]*/state/[^>]*runs>.*= 0"));

        for (int step = 0; step <= FILE_STEPS; step++) {
            // A hard link to the original does not change the target. A mode is set through a descriptor.
            var name = step == 2 ? "/proc/self/fd/7" : "(?<!/new/)target-" + step;
            var change = "^(?!link)(" + CHANGES + ")\\w*\\(.*" + name + "[\">]";
            var beforeChange = calls.subList(0, indexOf(calls, 0, change));
            assertSynced(beforeChange, "/plan(.new)?", "");
            assertSynced(beforeChange, "/journal", "started " + step * 100_000 + " ");
            if (step < FILE_STEPS) {
                assertSynced(beforeChange, "/journal.jsonl", "first\\W+0\\W+last\\W+5");
                // The first two steps are a group, whose records are synced in one file.
                assertSynced(beforeChange, step < 2 ? "/path-log" : "/path-" + (step + 1) + "\\.1", "target-" + step);
            } else {
                assertSynced(beforeChange, "/journal.jsonl", "step\\W+" + step);
            }
            var beforeUndo = calls.subList(failure, indexOf(calls, failure, change));
            assertSynced(beforeUndo, "/journal.jsonl", "undo.*step\\W+" + step);
            assertSynced(beforeUndo, "/journal", "started " + (1_000_000_000_000L + step * 100_000L) + " ");
        }
    }

    /** A command that reports a saved file may be followed by the deletion of the older copies. */
    @Test
    void syncsSavedFileAndItsName() throws Exception {
        var inventory = LocalHostInventory.create(directory);
        Files.writeString(directory.resolve("disk/data"), "content");
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"),
                "{hosts: all, steps: [fetch: {src: /var/lib/data, dest: %s/saved}]}".formatted(directory));
        var store = SampleStore.create(directory);
        var backup = store.directory() + "/" + store.add(Instant.now(), "namespace");

        assertPublished(
                trace(ExitCode.DONE, "apply", runbook.toString(), "-i", inventory.toString(), "--yes"),
                "/saved/a/var/lib");
        // The result of a check is written to the store in the same way as a backup.
        assertPublished(
                trace(
                        ExitCode.DONE,
                        "backups",
                        "verify",
                        backup,
                        "--identity",
                        store.identity().toString()),
                "/backups/prod");
    }

    /** Asserts that a file in a directory is synced, then gets its final name, and that the directory is synced next. */
    private static void assertPublished(List<String> calls, String parent) {
        int content = indexOf(calls, 0, "^fsync\\(\\d+<[^>]*" + parent + "/[^/>]+>.*= 0");
        int name = indexOf(calls, content, "^link.*" + parent + "/.*= 0");
        assertThat(calls.subList(name, calls.size()))
                .withFailMessage("the directory is not synced after %s", calls.get(name))
                .anyMatch(call -> call.matches("fsync\\(\\d+<[^>]*" + parent + ">.*= 0"));
    }

    /** Asserts that the calls write a text to a file and then sync that file. */
    private static void assertSynced(List<String> calls, String file, String text) {
        int write = indexOf(calls, 0, "^write\\(\\d+<[^>]*" + file + ">.*" + text);
        assertThat(calls.subList(write, calls.size()))
                .withFailMessage("not synced before the change: %s", calls.get(write))
                .anyMatch(call -> call.matches("f(data)?sync\\(\\d+<[^>]*" + file + ">.*= 0"));
    }

    private static int indexOf(List<String> calls, int from, String regex) {
        var matches = Pattern.compile(regex).asPredicate();
        return IntStream.range(from, calls.size())
                .filter(index -> matches.test(calls.get(index)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("this system call is missing or too late: " + regex));
    }

    private List<String> traceRun() throws IOException {
        var inventory = LocalHostInventory.create(directory);
        for (var existing : List.of("target-0", "target-2", "target-3")) {
            Files.writeString(directory.resolve("disk").resolve(existing), "original");
        }
        var runbook = Files.writeString(directory.resolve("runbook.yml"), RUNBOOK);
        return trace(ExitCode.ROLLED_BACK, "apply", runbook.toString(), "-i", inventory.toString(), "--yes");
    }

    /** Returns the system calls of a command, in the order in which they completed. */
    private List<String> trace(ExitCode expected, String... arguments) throws IOException {
        var trace = directory.resolve("trace");
        new CliRunner(directory.resolve("state"))
                .runUnder(
                        List.of(
                                "strace",
                                "--seccomp-bpf",
                                "-fy",
                                "-s600",
                                "-o",
                                trace.toString(),
                                "-e",
                                "trace=/^(write|f(data)?sync|" + CHANGES + ")"),
                        List.of(arguments))
                .expect(expected);
        var calls = new ArrayList<String>();
        var unfinished = new HashMap<String, String>();
        CALL.matcher(Files.readString(trace)).results().forEach(line -> {
            var call = line.group(2);
            if (call.endsWith("<unfinished ...>")) {
                unfinished.put(line.group(1), call);
            } else {
                calls.add(call.startsWith("<...") ? unfinished.remove(line.group(1)) + call : call);
            }
        });
        return calls;
    }
}
