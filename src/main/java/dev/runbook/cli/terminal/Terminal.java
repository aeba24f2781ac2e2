package dev.runbook.cli.terminal;

import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.engine.controller.reports.github.GithubAnnotationFormatter;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.engine.controller.reports.live.TerminalStatusLine;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import java.io.Console;
import java.io.IOError;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The output of a command, either as text for the user or as JSON with {@code --json}. Results go to standard output
 * and problems go to standard error. In JSON mode, standard output contains only JSON Lines, and all text goes to
 * standard error.
 */
public final class Terminal {

    /**
     * The screen that has drawn progress rows last. A command can create several terminals for the one console of the
     * process. Commands without a console do not write this field or the next one.
     */
    private static final AtomicReference<@Nullable TerminalScreen> ACTIVE_SCREEN = new AtomicReference<>();

    private static volatile boolean asking;

    private final CommandEnvironment environment;
    private final PrintStream out;
    private final PrintStream err;
    private final OutputStyle style;
    private final boolean json;
    private final Optional<GithubAnnotationFormatter> annotations;
    private final Optional<TerminalScreen> screen;

    /** Creates a terminal. The {@code screen} parameter is empty if the output cannot be redrawn in place. */
    public Terminal(
            CommandEnvironment environment,
            OutputStyle style,
            boolean json,
            Optional<GithubAnnotationFormatter> annotations,
            Optional<TerminalScreen> screen) {
        this.screen = screen;
        this.environment = environment;
        this.out = environment.out();
        this.err = environment.err();
        this.style = style;
        this.json = json;
        this.annotations = annotations;
    }

    /** Returns a command's terminal. Color is used only on a TTY and if NO_COLOR is unset (no-color.org). */
    public static Terminal of(CommandEnvironment environment, OutputOptions options) {
        boolean isTerminal = environment.console().isPresent();
        boolean colour =
                !options.noColour && isTerminal && !environment.variables().containsKey("NO_COLOR");
        var style = colour ? OutputStyle.COLOUR : OutputStyle.PLAIN;
        boolean redraws = isTerminal && !options.json() && supportsCursorMovement(environment);
        return new Terminal(
                environment,
                style,
                options.json(),
                CiEnvironment.of(environment).annotations(),
                redraws
                        ? Optional.of(new TerminalScreen(
                                environment.out(), style, screen -> installResizeAndExitHandlers(environment, screen)))
                        : Optional.empty());
    }

    /** Tracks changes to the terminal size, and clears the progress rows when the process exits. */
    private static void installResizeAndExitHandlers(CommandEnvironment environment, TerminalScreen screen) {
        screen.resize(TerminalSize.detect(environment));
        SignalHandler.install("WINCH", () -> screen.resize(TerminalSize.detect(environment)));
        // After the process is suspended (Ctrl-Z) and resumed, the shell has printed below the progress rows, so the
        // rows cannot be redrawn in place.
        SignalHandler.install("CONT", screen::forgetDrawnRows);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform()
                        .name("display-end")
                        .unstarted(() -> screen.showProgressRows(_ -> List.of())));
    }

    private static boolean supportsCursorMovement(CommandEnvironment environment) {
        return !environment.findVariable("TERM").orElse("dumb").equals("dumb");
    }

    /** Returns the environment of the command that prints to this terminal. */
    public CommandEnvironment environment() {
        return environment;
    }

    public OutputStyle style() {
        return style;
    }

    public boolean isJsonEnabled() {
        return json;
    }

    /** Returns whether the terminal supports progress rows that are redrawn in place. */
    public boolean supportsLiveProgress() {
        return screen.isPresent();
    }

    /**
     * Draws progress rows below all printed output. The function receives the maximum number of rows and returns the
     * rows. Does nothing if the output is a pipe.
     */
    public void showProgressRows(IntFunction<List<TerminalStatusLine>> block) {
        screen.ifPresent(ACTIVE_SCREEN::set);
        screen.ifPresent(terminal -> terminal.showProgressRows(block));
    }

    void redraw() {
        screen.ifPresent(TerminalScreen::redraw);
    }

    /** Writes text to a stream. All output must go through this method. */
    private void print(PrintStream stream, String text) {
        if (screen.isPresent()) {
            screen.get().print(stream, text);
        } else {
            // Write bytes directly, because the character stream would copy each line through four buffers.
            var bytes = text.getBytes(stream.charset());
            stream.write(bytes, 0, bytes.length);
            stream.flush();
        }
    }

    /**
     * Prints a line with control characters and line breaks escaped, because it may contain untrusted names from a
     * backup.
     */
    private void printLine(PrintStream stream, String text) {
        print(stream, sanitizeLine(text, style) + System.lineSeparator());
    }

    private static String sanitizeLine(String text, OutputStyle style) {
        return ControlCharacterEscaper.escapeCiCommands(
                ControlCharacterEscaper.escapeLine(OutputPolicy.current().mask(text), style));
    }

    /** Masks secrets, and escapes what a terminal or a CI server would interpret. Keeps the line feeds. */
    public static String sanitizeLines(String text, OutputStyle style) {
        return ControlCharacterEscaper.escapeCiCommands(
                ControlCharacterEscaper.escapeLines(OutputPolicy.current().mask(text), style));
    }

    /** Prints a line of JSON or an annotation. Its writer has masked the values, and a second mask could hit the syntax. */
    private void printRecord(PrintStream stream, String record) {
        // The prefix keeps our own annotation from counting as a forged one.
        var escaped = ControlCharacterEscaper.escapeCiCommands("-" + ControlCharacterEscaper.escapeLine(record, style));
        print(stream, escaped.substring(1) + System.lineSeparator());
    }

    /** Hides commands and file content unless the user is watching or has asked for them, because a log outlives a run. */
    public void limitUnattendedOutput(boolean wantsDetails, boolean wantsDiffs) {
        boolean showsAll = wantsDetails || environment.console().isPresent();
        OutputPolicy.current().setShown(showsAll, showsAll || wantsDiffs);
    }

    /** Prints a line of text to standard output, or to standard error in JSON mode. */
    public void println(String text) {
        printLine(json ? err : out, text);
    }

    /** Prints lines of text to standard output, or to standard error in JSON mode. */
    public void printLines(List<String> lines) {
        if (!lines.isEmpty()) {
            print(
                    json ? err : out,
                    lines.stream()
                            .map(line -> sanitizeLine(line, style) + System.lineSeparator())
                            .collect(Collectors.joining()));
        }
    }

    /** Prints a result as a JSON line if JSON output is enabled, and otherwise as text. */
    public void printResult(JsonOutputRecord line, String text) {
        if (json) {
            emitJson(line);
        } else {
            println(text);
        }
    }

    /** Prints lines of a result that {@link #emitJson} reports in JSON mode. Does nothing in that mode. */
    public void printText(List<String> lines) {
        if (!json) {
            printLines(lines);
        }
    }

    /** Prints one line of a result, like {@link #printText(List)}. */
    public void printText(String line) {
        printText(List.of(line));
    }

    /** Prints a JSON line if JSON output is enabled. */
    public void emitJson(JsonOutputRecord line) {
        if (json) {
            printRecord(out, JsonLinesWriter.write(line));
        }
    }

    /** Prints sentences like {@link #printLines}. On a terminal, long lines are broken between words. */
    public void printWrapped(List<String> lines) {
        if (screen.isEmpty()) {
            printLines(lines);
            return;
        }
        int columns = screen.get().columns();
        printLines(lines.stream()
                .flatMap(line -> LineWrapper.wrap(OutputPolicy.current().mask(line), columns).stream())
                .toList());
    }

    /** Prints a document to standard output, in both text mode and JSON mode. */
    public void printDocument(String text) {
        print(out, ControlCharacterEscaper.escapeLines(text, OutputStyle.PLAIN));
    }

    /** Prints a progress message to standard error, which keeps standard output free for the result. */
    public void printNote(String text) {
        printLine(err, text);
    }

    public void printProblems(List<Problem> problems) {
        if (json) {
            problems.forEach(problem -> emitJson(JsonOutputMapper.of(problem)));
        } else if (!problems.isEmpty()) {
            print(err, sanitizeLines(ProblemFormatter.formatProblems(problems, style == OutputStyle.COLOUR), style));
        }
        // The GitHub Actions runner also reads annotations from standard error, so standard output stays parsable.
        annotations.ifPresent(all -> problems.forEach(problem -> printRecord(err, all.format(problem))));
    }

    /** Reports an error that has no source location to the CI server. */
    public void emitCiErrorAnnotation(String title, String text) {
        if (annotations.isPresent()) {
            printRecord(err, GithubAnnotationFormatter.formatError(title, text));
        }
    }

    /** Asks for confirmation, and returns true only if the user types "yes". Returns false if there is no terminal. */
    public boolean confirm(String question) {
        var console = environment.console();
        if (console.isEmpty()) {
            printLine(err, ControlCharacterEscaper.escapeLine(question, style));
            printLine(err, "runbook: cannot ask for confirmation without a terminal; pass --yes to confirm in advance");
            return false;
        }
        screen.ifPresent(TerminalScreen::suspendProgressRows);
        try {
            var answer = console.get().readLine("%s [yes/no] ", sanitizeLine(question, style));
            return answer != null && answer.strip().equals("yes");
        } catch (IOError e) {
            // The terminal was closed, so nobody can answer.
            return false;
        } finally {
            environment.hosts().pool().forgetFailures();
            endPrompt();
        }
    }

    /** Asks a question while all progress is hidden. Returns the answer, or an empty string if nobody can answer. */
    public static String ask(Console console, List<String> lines) {
        var question = lines.stream()
                .map(line -> sanitizeLine(line, OutputStyle.PLAIN))
                .collect(Collectors.joining(System.lineSeparator()));
        var active = Optional.ofNullable(ACTIVE_SCREEN.get());
        asking = true;
        active.ifPresent(TerminalScreen::suspendProgressRows);
        try {
            var answer = console.readLine("%s", question);
            return answer == null ? "" : answer.strip();
        } catch (IOError e) {
            // The terminal was closed.
            return "";
        } finally {
            asking = false;
            active.ifPresent(TerminalScreen::resumeProgressRows);
        }
    }

    public static boolean isAsking() {
        return asking;
    }

    /** Shows a step's confirmation prompt without blocking the run. With {@code --yes}, confirms automatically. */
    public Future<Boolean> confirmAsync(ConfirmationPrompt question, boolean assumeYes) {
        question.text().lines().forEach(line -> printNote("? " + line));
        if (assumeYes) {
            printNote("  yes (confirmed by --yes)");
            return CompletableFuture.completedFuture(true);
        }
        return promptInBackground(() ->
                confirm("Continue? (defaults to no after " + question.limit().toMinutes() + " min)"));
    }

    /** Asks for a line of text without blocking the run. As in Ansible, the answer is empty if there is no terminal. */
    public Future<String> askAsync(String prompt, boolean echoes) {
        prompt.lines().forEach(line -> printNote("? " + line));
        var console = environment.console();
        if (console.isEmpty()) {
            printNote("  the answer is empty, because there is no terminal");
            return CompletableFuture.completedFuture("");
        }
        return promptInBackground(() -> readAnswer(console.get(), echoes));
    }

    private String readAnswer(Console console, boolean echoes) {
        screen.ifPresent(TerminalScreen::suspendProgressRows);
        try {
            if (echoes) {
                return Objects.requireNonNullElse(console.readLine("> "), "");
            }
            var hidden = console.readPassword("(hidden) > ");
            return hidden == null ? "" : new String(hidden);
        } catch (IOError e) {
            // The terminal was closed, so nobody can answer.
            return "";
        } finally {
            endPrompt();
        }
    }

    private <T> Future<T> promptInBackground(Supplier<T> prompt) {
        var answer = new CompletableFuture<T>() {
            @Override
            public boolean cancel(boolean interrupts) {
                endPrompt();
                return super.cancel(interrupts);
            }
        };
        // Use a daemon thread, because a terminal read cannot be cancelled and must not keep the process alive.
        Thread.ofPlatform().daemon().name("question").start(() -> answer.complete(prompt.get()));
        return answer;
    }

    /** Resumes live output after a prompt has been answered or cancelled. */
    private void endPrompt() {
        screen.ifPresent(TerminalScreen::resumeProgressRows);
    }
}
