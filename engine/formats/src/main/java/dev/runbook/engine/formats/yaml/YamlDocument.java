package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;

/**
 * A parsed YAML document.
 *
 * @param root the root value, which is empty if the text could not be parsed completely and a null scalar if the
 *     document has no content
 * @param problems the problems found. There may be problems even if there is a root, so that a duplicate key does not
 *     hide other problems.
 */
public record YamlDocument(Optional<YamlValue> root, List<Problem> problems) {
    /** The maximum size of a YAML document. It allows an inventory of 10,000 hosts but prevents memory exhaustion. */
    static final int MAXIMUM_CHARACTERS = 4 * 1024 * 1024;

    private static final Pattern LEADING_TABS = Pattern.compile("(?<=\n)\t+");

    public YamlDocument {
        problems = List.copyOf(problems);
    }

    /**
     * Parses a YAML text. Uses the parser's events instead of Jackson's streaming API, because Jackson does not report
     * where a token ends, the style of a scalar, or custom tags.
     */
    public static YamlDocument parse(String file, String text, YamlDialect dialect) {

        if (text.length() > MAXIMUM_CHARACTERS) {
            var problem = Problem.at(
                    new SourceText(file, "").position(0, 0, 1),
                    "yaml-too-large",
                    "the file has " + text.length() + " characters, which exceeds the limit of " + MAXIMUM_CHARACTERS,
                    "check that you specified the correct file");
            return new YamlDocument(Optional.empty(), List.of(problem));
        }
        var source = new SourceText(file, text);
        var settings = LoadSettings.builder()
                .setLabel(file)
                .setUseMarks(true)
                .setCodePointLimit(MAXIMUM_CHARACTERS)
                // Use one buffer, because snakeyaml-engine 3.0.1 fails if a buffer ends inside a surrogate pair.
                .setBufferSize(text.length() + 1)
                .build();
        var problems = new ArrayList<Problem>();
        try {
            var yaml = replaceJsonIndentation(text);
            // A value needs a character and a separator.
            if (text.length() / 2 >= YamlAliasResolver.MAXIMUM_VALUES) {
                new YamlTreeBuilder(source, dialect, _ -> {})
                        .checkValueCount(new Parse(settings).parseString(yaml).iterator());
            }
            var events = new Parse(settings).parseString(yaml).iterator();
            var root = new YamlTreeBuilder(source, dialect, problems::add).buildDocument(events);
            return new YamlDocument(root, problems);
        } catch (MarkedYamlEngineException syntax) {
            problems.add(SyntaxErrorTranslator.translateError(syntax, source));
        } catch (YamlAbortException abort) {
            problems.add(abort.problem());
        } catch (ReaderException character) {
            problems.add(SyntaxErrorTranslator.translateInvalidCharacter(text, character, source));
        }
        return new YamlDocument(Optional.empty(), problems);
    }

    /** Replaces the tabs with which tools such as sops indent a JSON object. Every character keeps its position. */
    private static String replaceJsonIndentation(String text) {
        return text.startsWith("{")
                ? LEADING_TABS
                        .matcher(text)
                        .replaceAll(tabs -> " ".repeat(tabs.group().length()))
                : text;
    }

    /** Creates a YAML string scalar for text that does not come from a file, such as a command-line argument. */
    public static Scalar createStringScalar(String origin, String text) {
        return createScalar(origin, text, ScalarKind.STRING);
    }

    /** Creates a YAML scalar for text that does not come from a file, and infers its type as if it were unquoted. */
    public static Scalar createPlainScalar(String origin, String text) {
        return createScalar(origin, text, YamlScalarTypeResolver.resolvePlainScalarType(text));
    }

    private static Scalar createScalar(String origin, String text, ScalarKind kind) {
        var source = new SourceText(origin, text);
        var position = source.position(0, 0, Math.max(1, source.line(0).length()));
        return new Scalar(
                position, text, ScalarStyle.BLOCK, kind, Optional.empty(), new YamlScalarSourceMap(source, -1, 0));
    }
}
