package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarStyle;
import java.util.Optional;

/**
 * A text split into lines, which lets parsers of other formats such as INI create YAML values with source positions.
 * Lines and columns are zero-based.
 */
public final class LineIndexedText {
    private final SourceText source;

    public LineIndexedText(String file, String text) {
        source = new SourceText(file, text.startsWith("\uFEFF") ? text.substring(1) : text);
    }

    public int lineCount() {
        return source.lineCount();
    }

    public String line(int line) {
        return source.line(line);
    }

    /** Returns the source position of a text range whose column and length are given in UTF-16 code units. */
    public SourcePosition position(int line, int column, int length) {
        return source.position(line, column, length);
    }

    /** Creates a YAML scalar for a value from a non-YAML file. All of its characters share one source position. */
    public Scalar createScalar(SourcePosition position, String text, ScalarKind kind) {
        var lines = new YamlScalarSourceMap(source, position.line() - 1, position.column() - 1).forReplacement();
        return new Scalar(position, text, ScalarStyle.PLAIN, kind, Optional.empty(), lines);
    }
}
