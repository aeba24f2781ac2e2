package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.module.ModuleContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Selects the variables of the keyword {@code environment} that the package manager gets. */
final class PackageEnvironment {
    private static final String PROXY = "(?i:[a-z]+_proxy)";

    /** The plan calls the package manager too, so none of these variables may select a program. */
    private static final Pattern PASSED = Pattern.compile(PROXY
            + "|ACCEPT_EULA|SSL_CERT_(FILE|DIR)|APT_LIST(BUGS|CHANGES)_FRONTEND|APT_KEY_\\w+|UCF_FORCE_CONFF?OLD");

    private static final Pattern RELEVANT =
            Pattern.compile("(?i)(APT|DPKG|DNF|UCF|SSL)_\\w+|RUNLEVEL|ACCEPT_EULA|TMPDIR");

    private PackageEnvironment() {}

    /** Returns the variables as {@code NAME=VALUE}, each on one line. */
    static List<String> listAssignments(ModuleContext context) {
        var assignments = new ArrayList<String>();
        new TreeMap<>(context.keywords().environment())
                .forEach((name, value) ->
                        findPassedValue(name, value).ifPresent(text -> assignments.add(name + "=" + text)));
        return assignments;
    }

    /** The journal stores these values, so a proxy with a login is left out like a secret. */
    private static Optional<String> findPassedValue(String name, SecretText value) {
        return value.findPlainText()
                .filter(text -> PASSED.matcher(name).matches() && !text.contains("@"))
                .map(text -> text.replace('\n', ' ').strip());
    }

    /** Returns whether a variable that is left out would matter. The package manager's own proxy overrides a variable. */
    static boolean omitsRelevantVariable(ModuleContext context) {
        var omitted = context.keywords().environment().entrySet().stream()
                .filter(variable -> !variable.getValue().toString().isEmpty()
                        && findPassedValue(variable.getKey(), variable.getValue())
                                .isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        return omitted.stream().anyMatch(RELEVANT.asMatchPredicate())
                || (omitted.stream().anyMatch(name -> name.matches(PROXY))
                        && !Tasks.testHost(
                                context,
                                "{ apt-config dump; cat /etc/dnf/dnf.conf; } 2>/dev/null | grep -Eiq \"$1\" && echo found",
                                "^(Acquire::https?::)?proxy[ =]"));
    }
}
