package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.AptSourceStep;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The module {@code deb822_repository}. */
public final class Deb822RepositoryModule extends StepModule<AptSourceStep.Parameters> {
    private static final List<String> FLAGS = List.of(
            "allow_downgrade_to_insecure",
            "allow_insecure",
            "allow_weak",
            "by_hash",
            "check_date",
            "check_valid_until",
            "enabled",
            "pdiffs",
            "trusted");

    private static final List<String> LISTS =
            List.of("architectures", "components", "languages", "suites", "targets", "types", "uris");

    public Deb822RepositoryModule() {
        super(new AptSourceStep(), "deb822_repository");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {

        var fields = new TreeMap<String, Object>(Map.of("types", "deb"));
        for (var key : FLAGS) {
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeFlag(key, false) ? "yes" : "no");
            }
        }
        for (var key : LISTS) {
            if (arguments.values().get(key) instanceof List<?> items) {
                arguments.put(key, items.stream().map(String::valueOf).collect(Collectors.joining(" ")));
            }
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeText(key).replace(',', ' '));
            }
        }
        for (var key : List.of("date_max_future", "inrelease_path", "signed_by")) {
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeText(key));
            }
        }
        arguments.ignore("install_python_debian").put("fields", fields);
    }

    @Override
    protected StepReport createReport(AptSourceStep.Parameters parameters, ModuleContext context) {
        return new ModuleReport(context, "").downloading("signed_by");
    }

    @Override
    public ModuleCall callInCheckMode(AptSourceStep.Parameters arguments, ModuleContext context) {
        // The step finds out only on the host whether it changes anything.
        throw context.unsupportedCheckMode();
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly("signed_by", "the host needs curl for a URL", SharedNotes.FAILS_INSTEAD)
                .lacks(
                        "repo dest key_filename",
                        "the paths and the content are chosen while the step is planned, and only the plan shows them. "
                                + "Use `find` and `slurp`");
    }
}
