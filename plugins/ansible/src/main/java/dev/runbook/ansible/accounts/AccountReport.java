package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import java.util.Map;

/** The result of a step that changes a user or a group. */
final class AccountReport extends ModuleReport {
    /** The refused arguments and the fields that {@code user} and {@code group} share. */
    static final ModuleReference REFERENCE = ModuleReference.EMPTY
            .refuses("local", SharedNotes.REFUSED_LOCAL)
            .refuses("non_unique", SharedNotes.REFUSED_NON_UNIQUE)
            .refuses("uid_min uid_max gid_min gid_max", SharedNotes.REFUSED_UID_MIN)
            .returns("name state", ModuleReference.ALWAYS);

    private static final Script SCRIPT = new Script(AccountReport.class, "account");

    private final String kind;
    private final String name;
    private final String numbers;

    /**
     * Creates a report.
     *
     * @param kind {@code user} or {@code group}
     * @param numbers a regular expression for the fields that are integers
     */
    AccountReport(ModuleContext context, String kind, String name, String observable, String numbers) {
        super(context, observable);
        this.kind = kind;
        this.name = name;
        this.numbers = numbers;
        constants.put("name", name);
        constants.put("state", context.givenArguments().getOrDefault("state", "present"));
    }

    @Override
    protected Map<String, Object> observe() {
        return toFields(SCRIPT.readProperties(context.host(), kind, name), numbers);
    }
}
