package dev.runbook.engine.interpreter.model;

import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds what the plugins declare about the module of a task. */
public record TaskModules(Catalog catalog, Map<AnsibleModule<?>, List<ModuleReference.Difference>> differences) {
    private static final ModuleSyntax OF_CONTROL = ModuleSyntax.USUAL.withText(ModuleSyntax.Text.ARGUMENTS_AND_TEXT);

    public TaskModules(Catalog catalog) {
        this(catalog, new HashMap<>());
    }

    /** Caches the declarations of a module, because every evaluation tests them. */
    public List<ModuleReference.Difference> listDifferences(AnsibleModule<?> module) {
        return differences.computeIfAbsent(module, _ -> module.reference().differences());
    }

    public Optional<AnsibleModule<?>> find(Task task) {
        return catalog.findModule(task.getModule());
    }

    public boolean has(Task task, ModuleTrait trait) {
        return has(task.getModule(), trait);
    }

    public boolean has(String module, ModuleTrait trait) {
        return catalog.findModule(module)
                .filter(found -> found.traits().contains(trait))
                .isPresent();
    }

    public ModuleSyntax getSyntax(Task task) {
        return task.findControl().isPresent()
                ? OF_CONTROL
                : find(task).map(AnsibleModule::syntax).orElse(ModuleSyntax.USUAL);
    }

    /** Returns the names of the variables that the arguments of a task assign, as written. */
    public Set<String> listAssignedVariables(Task task) {
        return has(task, ModuleTrait.SETS_NAMED_VARIABLES)
                ? FreeForm.parse(task.getCall().value(), false).keySet()
                : Set.of();
    }
}
