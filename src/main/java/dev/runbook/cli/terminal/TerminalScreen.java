package dev.runbook.cli.terminal;

import dev.runbook.engine.controller.reports.live.TerminalStatusLine;
import dev.runbook.engine.formats.text.OutputStyle;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * A terminal with a block of rows at the bottom that is redrawn in place. All output goes through this class, so that
 * printed lines stay above the block and never mix with it.
 *
 * <p>The cursor stays below the block. Each update is a single write that hides the cursor at the start and shows it at
 * the end, so the cursor is never left hidden when the process exits.
 */
final class TerminalScreen {
    private static final String ESCAPE = "\u001b[";
    private static final String HIDE = ESCAPE + "?25l";
    private static final String SHOW = ESCAPE + "?25h";
    private static final String TO_END_OF_ROW = ESCAPE + "K";
    private static final String TO_END_OF_SCREEN = ESCAPE + "J";

    private final PrintStream out;
    private final OutputStyle style;
    private IntFunction<List<TerminalStatusLine>> block = _ -> List.of();
    private List<TerminalStatusLine> drawn = List.of();
    private TerminalSize sizeWhenDrawn = new TerminalSize(0, 0);
    private TerminalSize size = TerminalSize.DEFAULT;
    private Consumer<TerminalScreen> initializer;
    private boolean held;

    /**
     * Creates a terminal screen. The initializer runs before the first progress rows are drawn, to set the terminal
     * size and track its changes.
     */
    TerminalScreen(PrintStream out, OutputStyle style, Consumer<TerminalScreen> initializer) {
        this.out = out;
        this.style = style;
        this.initializer = initializer;
    }

    /** Redraws the progress rows after the terminal has been resized. */
    synchronized void resize(TerminalSize newSize) {
        size = newSize;
        redraw();
    }

    /**
     * Forgets the position of the progress rows, so that they are not redrawn in place. Called when other output has
     * moved them, such as shell output while this process was suspended.
     */
    synchronized void forgetDrawnRows() {
        drawn = List.of();
    }

    synchronized int columns() {
        initialize();
        return size.columns();
    }

    private void initialize() {
        var first = initializer;
        initializer = _ -> {};
        first.accept(this);
    }

    /** Sets the function that supplies the progress rows, and draws them. The function receives the row limit. */
    synchronized void showProgressRows(IntFunction<List<TerminalStatusLine>> next) {
        initialize();
        block = next;
        redraw();
    }

    /** Hides the progress rows until {@link #resumeProgressRows} is called, so that the user can answer a prompt. */
    synchronized void suspendProgressRows() {
        held = true;
        redraw();
    }

    synchronized void resumeProgressRows() {
        held = false;
    }

    /** Prints text to standard output or standard error, above the progress rows. The text must end with a newline. */
    synchronized void print(PrintStream stream, String text) {
        if (drawn.isEmpty()) {
            stream.print(text);
            stream.flush();
            if (!computeProgressRows().isEmpty()) {
                redraw();
            }
            return;
        }
        var next = computeProgressRows();
        if (stream.equals(out)) {
            write(buildEraseSequence() + text + renderBlock(next));
        } else {
            write(buildEraseSequence());
            stream.print(text);
            stream.flush();
            write(renderBlock(next));
        }
        recordDrawnRows(next);
    }

    /** Redraws the progress rows that have changed. */
    synchronized void redraw() {
        var next = computeProgressRows();
        if (next.equals(drawn) && size.equals(sizeWhenDrawn)) {
            return;
        }
        if (next.isEmpty() && drawn.isEmpty()) {
            recordDrawnRows(next);
            return;
        }
        boolean inPlace = next.size() == drawn.size() && size.equals(sizeWhenDrawn);
        write(inPlace ? renderChangedRows(next) : buildEraseSequence() + renderBlock(next));
        recordDrawnRows(next);
    }

    private List<TerminalStatusLine> computeProgressRows() {
        return held ? List.of() : block.apply(Math.max(1, size.rows() - 2));
    }

    private void recordDrawnRows(List<TerminalStatusLine> rows) {
        drawn = List.copyOf(rows);
        sizeWhenDrawn = size;
    }

    private String renderChangedRows(List<TerminalStatusLine> next) {
        var text = new StringBuilder();
        for (int row = 0; row < next.size(); row++) {
            if (!next.get(row).equals(drawn.get(row))) {
                int up = next.size() - row;
                text.append(ESCAPE).append(up).append("A\r").append(renderRow(next.get(row)));
                text.append(TO_END_OF_ROW).append(ESCAPE).append(up).append("B\r");
            }
        }
        return text.toString();
    }

    /** Returns the escape sequence that moves to the first progress row and erases the rest of the screen. */
    private String buildEraseSequence() {
        int rows = 0;
        for (var row : drawn) {
            rows += countWrappedRows(row);
        }
        return rows == 0 ? "" : "\r" + ESCAPE + rows + "A" + TO_END_OF_SCREEN;
    }

    /**
     * Returns the number of terminal lines that a progress row now occupies. Modern terminals rewrap long lines when
     * the window becomes narrower.
     */
    private int countWrappedRows(TerminalStatusLine row) {
        int length =
                row.render(countUsableColumns(sizeWhenDrawn), OutputStyle.PLAIN).length();
        return size.columns() >= sizeWhenDrawn.columns() || length == 0
                ? 1
                : (length + size.columns() - 1) / Math.max(1, size.columns());
    }

    private String renderBlock(List<TerminalStatusLine> rows) {
        var lines = new ArrayList<String>();
        rows.forEach(row -> lines.add(renderRow(row) + TO_END_OF_ROW + "\n"));
        return String.join("", lines);
    }

    private String renderRow(TerminalStatusLine row) {
        return row.render(countUsableColumns(size), style);
    }

    /** Returns the terminal width minus one, because some terminals wrap when the last column is written. */
    private static int countUsableColumns(TerminalSize size) {
        return Math.max(1, size.columns() - 1);
    }

    private void write(String text) {
        if (!text.isEmpty()) {
            out.print(HIDE + text + SHOW);
            out.flush();
        }
    }
}
