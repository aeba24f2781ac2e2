package dev.runbook.etcd.core.objects;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/**
 * Writes YAML that kubectl parses without changing any value. kubectl uses YAML 1.1, in which many unquoted words are
 * not strings.
 */
public final class KubectlYamlWriter {
    /**
     * Matches characters that are line breaks in YAML 1.1 but not in YAML 1.2, the version that snakeyaml-engine
     * implements. kubectl 1.36 rejects or truncates block scalars that contain these characters.
     */
    private static final Pattern YAML_1_1_LINE_BREAKS = Pattern.compile("[\\x{85}\\x{2028}\\x{2029}]");

    /** Bidirectional text control characters, which can make a terminal reorder the characters in a line. */
    private static final Pattern BIDI_CONTROLS =
            Pattern.compile("[\\x{61c}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private static final YAMLMapper YAML = createMapper(true);
    private static final YAMLMapper ESCAPED = createMapper(false);

    private KubectlYamlWriter() {}

    /** Serializes a JSON tree as YAML with a trailing newline. */
    public static String toYaml(JsonNode tree) {
        String text = YAML.writeValueAsString(tree);
        return YAML_1_1_LINE_BREAKS.matcher(text).find()
                        || BIDI_CONTROLS.matcher(text).find()
                ? ESCAPED.writeValueAsString(tree)
                : text;
    }

    private static YAMLMapper createMapper(boolean unicode) {
        var settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSplitLines(false)
                .setUseUnicodeEncoding(unicode);
        return YAMLMapper.builder(YAMLFactory.builder()
                        .stringQuotingChecker(new StrictQuotingChecker())
                        .dumperOptions(settings.build())
                        .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
                        .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
                        .enable(YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                        .build())
                .build();
    }

    /** Quotes every YAML string, except for words that all YAML parsers read as strings without quotes. */
    private static final class StrictQuotingChecker extends StringQuotingChecker {
        /**
         * Matches YAML strings that need no quotes. The quantifiers are possessive, because greedy group quantifiers
         * use stack space for each repetition and overflowed the stack on a 3,000-word text.
         */
        private static final Pattern PLAIN = Pattern.compile("[A-Za-z/][A-Za-z0-9_./@+-]*+"
                + "(?::[A-Za-z0-9_./@+-]++)*+(?: [A-Za-z0-9_./@+-]++)*+|[0-9]+(?:m|[KMGTPE]i)|\\([a-z]+\\)");

        @Override
        public boolean needToQuoteName(String name) {
            return needsQuotes(name);
        }

        @Override
        public boolean needToQuoteValue(String value) {
            return needsQuotes(value);
        }

        private boolean needsQuotes(String text) {
            return !PLAIN.matcher(text).matches() || isReservedKeyword(text);
        }
    }
}
