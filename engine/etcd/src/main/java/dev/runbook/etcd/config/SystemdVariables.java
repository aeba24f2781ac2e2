package dev.runbook.etcd.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands variables in a unit's command (systemd: man systemd.service, "Command lines"). {@code ${NAME}} is expanded
 * within a word. A standalone {@code $NAME} is expanded and split into words. {@code $$} is a literal dollar sign.
 */
final class SystemdVariables {
    private static final Pattern STANDALONE_VARIABLE = Pattern.compile("\\$([A-Za-z_][A-Za-z0-9_]*)");
    private static final Pattern EMBEDDED_VARIABLE = Pattern.compile("\\$\\$|\\$\\{([A-Za-z_][A-Za-z0-9_]*)\\}");

    private SystemdVariables() {}

    /** Expands the variables in one word. An undefined variable expands to an empty string. */
    static List<String> expand(String word, Map<String, String> variables) throws MemberConfigException {
        Matcher standalone = STANDALONE_VARIABLE.matcher(word);
        if (standalone.matches()) {
            List<String> words = new ArrayList<>();
            for (SystemdWord part : SystemdQuoting.split(variables.getOrDefault(standalone.group(1), ""))) {
                words.add(part.value());
            }
            return words;
        }
        return List.of(EMBEDDED_VARIABLE
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), ""))));
    }
}
