package dev.runbook.ansible.system;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleTrait;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The module {@code setup}, which a task can also call as {@code gather_facts}. */
public final class SetupModule extends AbstractModule<SetupModule.Arguments> {
    /** A set of characters, or one character that cannot be a part of a name. */
    private static final Pattern WILDCARD = Pattern.compile("\\[!?(?:\\w-\\w|\\w)++]|\\W");

    /** The names that Ansible accepts in {@code gather_subset}. */
    private static final Pattern SUBSET =
            Pattern.compile("!.*|all|min|(all|default)_ipv[46](_addresses)?|apparmor|architecture|caps|(is_)?chroot"
                    + "|cmdline|date_time|devices|distribution\\w*|dns|(effective|real)_\\w+|env|facter|fibre_channel_wwn|fips|hardware|interfaces"
                    + "|iscsi|kernel(_version)?|loadavg|local|lsb|machine(_id)?|mounts|network|nvme|ohai|os_family|(pkg|service)_mgr|platform"
                    + "|processor\\w*|python(_version)?|selinux|ssh_\\w+|system\\w*|user(_\\w+)?|virtual\\w*");

    /** The arguments. {@code filters} has shell patterns for the names of facts, and is empty for all facts. */
    public record Arguments(List<String> filters, List<String> subsets) {}

    public SetupModule() {
        super(List.of("setup", "gather_facts"), ModuleTrait.GATHERS_FACTS);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments().ignore("gather_timeout");
        return new Arguments(
                Conversions.takeList(arguments, "filter"), Conversions.takeList(arguments, "gather_subset"));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var filters = arguments.filters().stream().map(SetupModule::toPattern).toList();
        var subsets = arguments.subsets();
        for (var subset : subsets) {
            if (!SUBSET.matcher(subset.strip()).matches()) {
                throw new InvalidArgumentException("Bad subset '" + subset + "' given to Ansible");
            }
        }
        // A playbook may name a backup after the time, and use that name again after this task.
        boolean keepsTime = subsets.contains("!date_time")
                || (subsets.contains("!min") && subsets.contains("!all") && !subsets.contains("date_time"));
        return new ModuleCall.GatherFacts(name -> !(keepsTime && name.equals("date_time"))
                && (filters.isEmpty()
                        || filters.stream()
                                .anyMatch(filter ->
                                        filter.matcher("ansible_" + name).matches())));
    }

    /** As in Ansible, a filter may omit the prefix of a fact, and an empty filter matches every fact. */
    private static Pattern toPattern(String filter) {
        var expression = WILDCARD.matcher(filter)
                .replaceAll(part -> Matcher.quoteReplacement(
                        switch (part.group()) {
                            case "*" -> ".*";
                            case "?" -> ".";
                            case String set when set.length() > 1 -> set.replace("[!", "[^");
                            case String other -> Pattern.quote(other);
                        }));
        return Pattern.compile(filter.isEmpty() ? ".*" : "(ansible_)?" + expression);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses("fact_path", "one fixed query gathers all facts. Read other files with `slurp`")
                .refuses("parallel", "one fixed query gathers all facts")
                .differsHarmlessly("gather_timeout", "has no effect", SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "gather_subset",
                        "one query gathers all facts, so a subset can only keep the earlier `date_time`",
                        "a task that reads one of the additional facts fails in Ansible")
                .differsHarmlessly(
                        "filter",
                        "a fact that does not match keeps its earlier value, but is gathered too if it has none",
                        "a task that reads one of the additional facts fails in Ansible");
    }
}
