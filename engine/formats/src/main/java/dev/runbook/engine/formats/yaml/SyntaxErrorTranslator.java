package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.InvisibleCharacters;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;

/**
 * Converts the YAML parser's errors into diagnostics that explain the mistake. Errors are distinguished by their
 * message, because the parser uses one exception type for all of them. An unrecognized error keeps its original
 * message.
 */
final class SyntaxErrorTranslator {
    private static final Pattern QUOTED = Pattern.compile("'([^']+)'");

    private SyntaxErrorTranslator() {}

    static Problem translateError(MarkedYamlEngineException error, SourceText source) {
        var message = error.getProblem();
        var context = Optional.ofNullable(error.getContext()).orElse("");
        var at = error.getProblemMark().map(source::positionAt).orElseGet(() -> source.position(0, 0, 1));
        var opened = error.getContextMark().map(source::positionAt).orElse(at);

        // The parser often fails only in the line after such a character.
        var invisible = source.findInvisibleCharacter(
                "yaml-syntax", opened.line() - 1, Math.max(0, at.line() - 2), at.line() - 1);
        if (invisible.isPresent()) {
            return invisible.get();
        }
        if (message.startsWith("found character '\\t")) {
            return Problem.at(at, "yaml-tab", "tabs cannot be used for indentation in YAML", "indent with spaces");
        }
        if (at.lineText().startsWith("```")) {
            return createProblem(at, "the line is a code fence of Markdown", "remove the lines that start with ```");
        }
        if (message.startsWith("found character")) {
            var character = at.lineText()
                    .substring(
                            at.column() - 1, Math.min(at.column(), at.lineText().length()));
            return createProblem(at, "an unquoted value cannot start with " + character, "put the value in quotes");
        }
        if (message.startsWith("mapping values are not allowed")) {
            return createProblem(
                    at,
                    "unexpected colon: a mapping is not allowed here",
                    "quote the value if the colon is part of it; otherwise check the indentation of this line and the"
                            + " previous line");
        }
        if (message.startsWith("sequence entries are not allowed")) {
            return createProblem(at, "a list cannot start on the same line as its key", "start the list on a new line");
        }
        if (message.startsWith("found unknown escape")) {
            return createProblem(
                    at,
                    "unknown escape sequence in a double-quoted string",
                    "use single quotes, or double the backslash");
        }
        if (message.contains("unexpected end of stream") && context.contains("quoted scalar")) {
            return createProblem(opened, "unterminated quoted string", "add the closing quote");
        }
        if (context.contains("scanning an alias") || context.contains("scanning an anchor")) {
            return createProblem(opened, "expected a name immediately after * or &", "quote the value, as in \"*\"");
        }
        if (context.contains("scanning a block scalar")) {
            return createProblem(
                    at,
                    "the text after | or > must start on the next line",
                    "quote the value if it is meant to start with | or >");
        }
        if (message.startsWith("expected '<document start>'")) {
            return createProblem(at, "unexpected content after the end of the document", "check the indentation");
        }
        if (message.startsWith("could not find expected ':'")) {
            return createProblem(
                    opened, "expected a key followed by a colon", "use the form key: value, or check the indentation");
        }
        if (context.contains("flow sequence") || context.contains("flow mapping")) {
            return createFlowCollectionProblem(context.contains("sequence") ? "]" : "}", at, opened);
        }
        if (message.startsWith("expected <block end>")) {
            return createBlockCollectionProblem(extractToken(message), at, opened);
        }
        if (message.startsWith("expected the node content")) {
            return createProblem(at, "expected a value", "quote the value if it is meant to be a string");
        }
        return createProblem(at, "invalid YAML: " + message.replace('\n', ' '), "");
    }

    static Problem translateInvalidCharacter(String text, ReaderException error, SourceText source) {
        // The YAML parser reports an offset within its own buffer, so search the text for the invalid character.
        var offset = text.indexOf(Character.toString(error.getCodePoint()));
        var before = text.substring(0, Math.max(0, offset));
        var line = (int) before.chars().filter(character -> character == '\n').count();
        return createProblem(
                source.position(line, before.length() - before.lastIndexOf('\n') - 1, 1),
                InvisibleCharacters.describeFirst(Character.toString(error.getCodePoint()))
                                .orElse("the character U+%04X".formatted(error.getCodePoint()))
                        + " is not allowed in YAML",
                "remove the character, or use an escape sequence in a double-quoted string");
    }

    private static Problem createFlowCollectionProblem(String closing, SourcePosition at, SourcePosition opened) {
        return at.line() == opened.line()
                ? createProblem(at, "expected a comma or " + closing, "quote the value if this character is part of it")
                : createProblem(opened, "unclosed bracket", "add the closing " + closing);
    }

    private static Problem createBlockCollectionProblem(String found, SourcePosition at, SourcePosition opened) {
        return switch (found) {
            case "<scalar>", "<alias>", "<anchor>" ->
                createProblem(at, "unexpected content after the end of the value", "quote the entire value");
            case "-" -> createProblem(at, "unexpected list item in a mapping", "check the indentation");
            default ->
                createProblem(
                        at,
                        "the indentation of this line does not match any enclosing block",
                        "check the indentation; the enclosing block starts at line " + opened.line());
        };
    }

    private static String extractToken(String message) {
        Matcher matcher = QUOTED.matcher(message);
        return matcher.find() ? matcher.group(1) : "";
    }

    private static Problem createProblem(SourcePosition position, String summary, String hint) {
        return Problem.at(position, "yaml-syntax", summary, hint);
    }
}
