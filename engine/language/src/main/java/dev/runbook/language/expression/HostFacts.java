package dev.runbook.language.expression;

import dev.runbook.formats.yaml.YamlValue.Scalar;
import dev.runbook.inventory.Inventory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The facts that expressions and templates read as host variables, under Ansible's names. They are gathered only for a
 * runbook that mentions one of them.
 */
public final class HostFacts {
    /** The reference with which a template declares that it may read a fact. */
    public static final String REFERENCE = "vars.ansible_facts";

    private static final Pattern NAME = Pattern.compile("\\bansible_(facts|architecture|machine|system|kernel|hostname"
            + "|nodename|fqdn|domain|os_family|distribution(_version|_major_version|_release)?|service_mgr|pkg_mgr"
            + "|default_ipv[46]|all_ipv4_addresses|memtotal_mb|processor_vcpus)\\b");
    private static final Pattern WORD = Pattern.compile("\\w+");

    private HostFacts() {}

    /** Returns whether the source text of an expression or a template contains the name of a fact. */
    public static boolean isMentionedIn(String text) {
        return NAME.matcher(text).find();
    }

    /** Returns the inventory variables whose Jinja mentions a fact, directly or through other variables. */
    public static Set<String> findDependentVariables(Inventory inventory) {
        var words = new HashMap<String, Set<String>>();
        inventory
                .hosts()
                .forEach(host -> host.vars()
                        .forEach((name, value) -> value.streamScalars()
                                .filter(Scalar::isEncryptedOrTemplated)
                                .flatMap(scalar -> WORD.matcher(scalar.text()).results())
                                .forEach(word -> words.computeIfAbsent(name, _ -> new HashSet<>())
                                        .add(word.group()))));
        var dependent = new HashSet<String>();
        for (int known = -1; known < dependent.size(); ) {
            known = dependent.size();
            words.forEach((name, used) -> {
                if (used.stream().anyMatch(word -> dependent.contains(word) || isMentionedIn(word))) {
                    dependent.add(name);
                }
            });
        }
        return dependent;
    }
}
