package dev.runbook.etcd.objects.undelete;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** A Kubernetes label selector in the syntax of {@code kubectl --selector}. */
public final class LabelSelector {
    private static final String KEY = "([A-Za-z0-9][\\w./-]*)";
    private static final Pattern SEPARATOR = Pattern.compile(",(?![^(]*\\))");
    private static final Pattern EXISTS = Pattern.compile("(!?)\\s*" + KEY);
    private static final Pattern EQUALS = Pattern.compile(KEY + "\\s*(==|=|!=)\\s*([\\w.-]*)");
    private static final Pattern IN_SET = Pattern.compile(KEY + "\\s+(in|notin)\\s*\\(([\\w.,\\s-]*)\\)");

    private final List<Predicate<JsonNode>> requirements = new ArrayList<>();

    private LabelSelector() {}

    /** Parses a Kubernetes label selector such as {@code app=web,tier notin (cache,db),!canary}. */
    public static LabelSelector parse(String text) throws UndeleteException {
        var selector = new LabelSelector();
        for (var requirement : SEPARATOR.split(text, -1)) {
            selector.requirements.add(parseRequirement(requirement.strip()));
        }
        return selector;
    }

    private static Predicate<JsonNode> parseRequirement(String text) throws UndeleteException {
        var exists = EXISTS.matcher(text);
        if (exists.matches()) {
            return labels -> labels.has(exists.group(2)) == exists.group(1).isEmpty();
        }
        var comparison = (text.endsWith(")") ? IN_SET : EQUALS).matcher(text);
        if (!comparison.matches()) {
            throw new UndeleteException(
                    "\"" + text + "\" is not a valid label requirement in a label selector",
                    "use a selector such as app=web or 'tier in (web,db)'");
        }
        var key = comparison.group(1);
        boolean negated = comparison.group(2).matches("!=|notin");
        var values = List.of(comparison.group(3).strip().split("\\s*,\\s*", -1));
        return labels -> (labels.has(key) && values.contains(labels.path(key).asString(""))) != negated;
    }

    boolean matches(ApiObject object) {
        return requirements.stream()
                .allMatch(requirement -> requirement.test(object.fields().at("/metadata/labels")));
    }
}
