package dev.runbook.engine.runtime.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that journals can be read back, even after a crash. */
public class JournalTest {
    private static final Instant AT = Instant.parse("2026-01-02T03:04:05Z");

    @TempDir
    private Path directory;

    /** Returns the sealed hierarchies of actions and probes to test. A plugin's test adds its own. */
    protected List<Class<?>> listStoredTypes() {
        return List.of(Action.class, Probe.class);
    }

    /** Returns the sample values of the types that cannot be generated. */
    protected Map<Class<?>, List<?>> listFixedValues() {
        return Map.of();
    }

    protected String encodeSampleEvents() {
        return sampleEvents().stream().map(JournalCodec::encodeRecord).collect(Collectors.joining());
    }

    /** Returns events that cover every type of event, action, probe and result. */
    private List<RunEvent> sampleEvents() {
        var samples = new RecordSamples(listFixedValues());
        var events = new ArrayList<RunEvent>();
        samples.of(RunEvent.class).forEach(event -> events.add(withCurrentFormat((RunEvent) event)));
        var actions = new ArrayList<Action>();
        listStoredTypes().stream()
                .flatMap(type -> samples.of(type).stream())
                .map(sample -> sample instanceof Probe probe
                        ? new WaitForProbeAction(probe, Duration.ofSeconds(1), ActionExecutionPhase.BOTH)
                        : (Action) sample)
                .forEach(actions::add);
        samples.of(CommandSideEffect.class)
                .forEach(effect -> actions.add(new RunCommandAction(
                        List.of("true"), Optional.empty(), Duration.ofSeconds(1), (CommandSideEffect) effect)));
        events.add(new RunEvent.StepIntended(AT, 0, "All", "all", Set.of(), Map.of("cp1", actions)));
        samples.of(ActionResult.class)
                .forEach(result -> events.add(new RunEvent.ActionEnded(AT, 0, "cp1", 0, (ActionResult) result)));
        samples.of(RunEvent.StopCause.class)
                .forEach(cause -> events.add(new RunEvent.RollbackBegan(AT, (RunEvent.StopCause) cause)));
        var text = new PathAction.Text(Optional.empty(), SecretText.of("ümläuts"), Optional.of("ISO-8859-1"));
        List<Action> write = List.of(new PathAction("/home/ops/notes", text).asUser("ops"));
        events.add(new RunEvent.StepIntended(AT, 1, "Write", "template", Set.of(), Map.of("cp1", write)));
        return events;
    }

    private static RunEvent withCurrentFormat(RunEvent event) {
        return event instanceof RunEvent.RunBegan began
                ? new RunEvent.RunBegan(
                        began.at(),
                        began.run(),
                        began.runbook(),
                        began.hosts(),
                        began.epoch(),
                        began.call(),
                        Optional.empty())
                : event;
    }

    @Test
    void recognizesIgnoredFailureInJournalOfEarlierVersion() throws IOException {
        var json = """
                {"kind":"result.success","took":"PT0S","note":"continuing after a failure: exit status 1"}""";

        assertThat(JournalCodec.decodeValue(json, ActionResult.class).isIgnoredFailure())
                .isTrue();
    }

    @Test
    void doesNotMistakeMessageForIgnoredFailure() throws IOException {
        var failure = ActionResult.SuccessResult.ofIgnoredFailure(Duration.ZERO, "exit status 1");
        var message = new ActionResult.SuccessResult(Duration.ZERO, failure.note());

        assertThat(JournalCodec.decodeValue(JournalCodec.encodeValue(failure), ActionResult.class)
                        .isIgnoredFailure())
                .isTrue();
        assertThat(JournalCodec.decodeValue(JournalCodec.encodeValue(message), ActionResult.class)
                        .isIgnoredFailure())
                .isFalse();
    }

    @Test
    protected void readsBackEveryEventTypeWrittenToJournal() throws IOException {
        var path = directory.resolve("journal");
        try (var journal = JournalFile.open(path)) {
            sampleEvents().forEach(journal::append);
        }
        assertThat(JournalFile.read(path)).isEqualTo(sampleEvents());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
    }

    @Test
    protected void journalEventTypesHaveNoSecretFields() {
        var types = collectReachableTypes(RunEvent.class, new HashSet<>());
        listStoredTypes().forEach(type -> collectReachableTypes(type, types));

        assertThat(types).contains(FileAction.MovePath.class).doesNotContain(SensitiveString.class);
    }

    /** Returns every class that is reachable from the given type through subtypes and record components. */
    private static Set<Class<?>> collectReachableTypes(Type type, Set<Class<?>> seen) {
        if (type instanceof ParameterizedType generic) {
            for (var argument : generic.getActualTypeArguments()) {
                collectReachableTypes(argument, seen);
            }
        } else if (type instanceof Class<?> plain && seen.add(plain)) {
            if (plain.isSealed()) {
                RecordSamples.leafTypes(plain).forEach(leaf -> collectReachableTypes(leaf, seen));
            } else if (plain.isRecord()) {
                for (var component : plain.getRecordComponents()) {
                    collectReachableTypes(component.getGenericType(), seen);
                }
            }
        }
        return seen;
    }

    /**
     * Truncates the last line at every offset, including inside a multi-byte character. Intact lines and later appends
     * must remain readable.
     */
    @Test
    protected void skipsIncompleteLastLineAndTruncatesItBeforeAppending() throws IOException {
        var first = new RunEvent.StepUndoBegan(AT, 1, List.of("cp1"));
        var torn = new RunEvent.RollbackBegan(AT, new RunEvent.StopCause.StopRequested("jemand drückte Ctrl-C"));
        var last = new RunEvent.RunEnded(AT, RunEvent.ExitState.ROLLED_BACK);
        var line = JournalCodec.encodeRecord(torn).getBytes(StandardCharsets.UTF_8);
        for (int cut = 0; cut < line.length; cut++) {
            var path = directory.resolve("journal-" + cut);
            try (var journal = JournalFile.open(path)) {
                journal.append(first);
            }
            Files.write(path, java.util.Arrays.copyOf(line, cut), StandardOpenOption.APPEND);
            assertThat(JournalFile.read(path)).containsExactly(first);
            try (var journal = JournalFile.open(path)) {
                journal.append(last);
            }
            assertThat(JournalFile.read(path)).containsExactly(first, last);
        }
    }

    /**
     * A journal line in an unsupported format still has a correct checksum. It must not be discarded as if it were a
     * partially written line.
     */
    @Test
    protected void rejectsUnsupportedFormatWithoutModifyingJournal() throws IOException {
        var path = directory.resolve("journal");
        var began = JournalCodec.encodeRecord(sampleEvents().getFirst()).substring(9);
        var format = "\"format\":" + RunEvent.FORMAT + ",";
        var reasons = Map.of(
                began.replace(format, ""),
                "no format number",
                began.replace(format, "\"format\":2,").replace("run.began", "RunBegan"),
                "an older version of runbook (format 2;",
                began.replace(format, "\"format\":99,"),
                "a newer version of runbook (format 99;",
                "{\"kind\":\"step.invented\",\"at\":\"2026-01-02T03:04:05Z\",\"step\":1}",
                "line 1 has a record that this version does not support: unknown kind step.invented");
        for (var json : reasons.keySet()) {
            var line = JournalCodec.withChecksum(json.strip());
            Files.writeString(path, line);
            assertThatThrownBy(() -> JournalFile.read(path))
                    .isInstanceOf(UnsupportedJournalException.class)
                    .hasMessageContaining(reasons.get(json));
            assertThatThrownBy(() -> JournalFile.open(path)).isInstanceOf(UnsupportedJournalException.class);
            assertThatThrownBy(() -> JournalFile.parseEvents(line)).isInstanceOf(UnsupportedJournalException.class);
            assertThat(path).hasContent(line);
        }
    }

    @Test
    protected void refusesToAppendToCorruptJournal() throws IOException {
        var path = directory.resolve("journal");
        try (var journal = JournalFile.open(path)) {
            sampleEvents().forEach(journal::append);
        }
        var lines = Files.readAllLines(path);
        lines.set(2, lines.get(2).replaceFirst("\"", "'"));
        Files.write(path, lines);
        assertThatThrownBy(() -> JournalFile.open(path)).hasMessageContaining("journal:3");
        assertThat(Files.readAllLines(path)).isEqualTo(lines);
    }

    @Test
    protected void rejectsCorruptLineInMiddleOfJournal() throws IOException {
        var path = directory.resolve("journal");
        try (var journal = JournalFile.open(path)) {
            sampleEvents().forEach(journal::append);
        }
        var lines = Files.readAllLines(path);
        lines.set(2, lines.get(2).replaceFirst("\"", "'"));
        Files.write(path, lines);
        assertThatThrownBy(() -> JournalFile.read(path))
                .hasMessageContaining("journal:3")
                .hasMessageContaining("corrupt journal line");
    }

    /**
     * The lock on the run directory prevents concurrent writers. Lines must stay intact even where locks do not work,
     * as on some network file systems.
     */
    @Test
    protected void keepsJournalLinesIntactWithTwoConcurrentWriters() throws IOException {
        var path = directory.resolve("two.jsonl");
        try (var one = JournalFile.open(path);
                var two = JournalFile.open(path)) {
            for (int step = 0; step < 20; step++) {
                one.append(new RunEvent.StepEnded(AT, step));
                two.append(new RunEvent.StepEnded(AT, 1000 + step));
            }
        }
        assertThat(JournalFile.read(path)).hasSize(40);
    }

    /** Intact lines that do not form a consistent run must cause an I/O error instead of crashing the reader. */
    @Test
    protected void reportsInconsistentRecordsAsIoError() throws IOException {
        var path = directory.resolve("mixed.jsonl");
        try (var journal = JournalFile.open(path)) {
            journal.append(new RunEvent.StepIntended(AT, 0, "One", "one", Set.of(), Map.of("cp1", List.of())));
            journal.append(new RunEvent.ActionEnded(AT, 0, "cp2", 0, new ActionResult.NotStartedResult()));
        }
        assertThatThrownBy(() -> JournalFile.readRun(path))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("records are inconsistent");
        assertThat(JournalFile.readIntactEvents(path)).hasSize(2);
    }
}
