package dev.runbook.etcd.objects;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** Writes YAML that kubectl reads back unchanged: it reads YAML 1.1, in which many plain words are not strings. */
public final class KubectlYaml {
    /** Line breaks to YAML 1.1 and none to 1.2, by which snakeyaml-engine writes blocks: kubectl 1.36 refuses or shortens them. */
    private static final Pattern BREAKS_OF_YAML_1_1 = Pattern.compile("[\\x{85}\\x{2028}\\x{2029}]");

    /** Controls for bidirectional text, which can make a terminal show the characters of a line in another order. */
    private static final Pattern BIDI_CONTROLS =
            Pattern.compile("[\\x{61c}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private static final YAMLMapper YAML = mapper(true);
    private static final YAMLMapper ESCAPED = mapper(false);

    private KubectlYaml() {}

    /** YAML that ends in a line break. */
    public static String of(JsonNode tree) {
        String text = YAML.writeValueAsString(tree);
        return BREAKS_OF_YAML_1_1.matcher(text).find()
                        || BIDI_CONTROLS.matcher(text).find()
                ? ESCAPED.writeValueAsString(tree)
                : text;
    }

    private static YAMLMapper mapper(boolean unicode) {
        var settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSplitLines(false)
                .setUseUnicodeEncoding(unicode);
        return YAMLMapper.builder(YAMLFactory.builder()
                        .stringQuotingChecker(new Quoting())
                        .dumperOptions(settings.build())
                        .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
                        .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
                        .enable(YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                        .build())
                .build();
    }

    /** Quotes everything except words that are strings to every reader. */
    private static final class Quoting extends StringQuotingChecker {
        private static final long serialVersionUID = 1;

        /** Possessive, because Java's other loops over groups need stack for each round: 3,000 words of a text were too many. */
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
