package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.TemplateChecker.Binding;
import dev.runbook.engine.jinja.TemplateChecker.VariableUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves the names in one template, and collects what the template depends on.
 *
 * <p>A qualified name, such as {@code inputs.snapshot}, must be declared. Any other name is a variable, which may come
 * from the inventory and is therefore checked only when the template is evaluated.
 */
final class NameResolver {
    private static final Set<String> NAMESPACES = Set.of("inputs", "steps", "run");

    private static final Set<String> LOOKUPS = Set.of("lookup", "query", "q");

    /** The variables of an inventory that have the same value on all hosts. */
    private static final Set<String> SHARED = Set.of("groups", "hostvars");

    private static final Map<String, JinjaType> MAGIC_TYPES =
            Map.of("inventory_hostname", JinjaType.STRING, "group_names", JinjaType.LIST, "groups", JinjaType.MAPPING);

    private final ExpressionTemplateParser parser;
    private final VariableDeclarations declarations;
    private final boolean isFile;
    private final int step;
    private final Map<String, List<VariableUse>> uses = new LinkedHashMap<>();
    private final Set<String> references = new HashSet<>();
    private final Set<String> hostVariables = new HashSet<>();
    private Optional<SourcePosition> secretUse = Optional.empty();
    private boolean isComplete = true;

    NameResolver(ExpressionTemplateParser parser, boolean isFile, int step) {
        this.parser = parser;
        this.declarations = parser.declarations();
        this.isFile = isFile;
        this.step = step;
    }

    VariableDeclarations declarations() {
        return declarations;
    }

    boolean isFile() {
        return isFile;
    }

    /** Returns the uses of each qualified name and of each variable. */
    Map<String, List<VariableUse>> uses() {
        return uses;
    }

    Optional<SourcePosition> secretUse() {
        return secretUse;
    }

    /** Returns false if a name is invalid, or belongs to a step that is invalid. */
    boolean isComplete() {
        return isComplete;
    }

    Binding resolve(VariableUse use) {
        var path = use.path();
        var root = path.getFirst();
        if ((LOOKUPS.contains(root) && use.isCalled()) || path.equals(List.of("vars"))) {
            useAllVariables();
        } else if (use.isCalled()) {
            return Binding.NONE;
        } else if (isNamespace(path)) {
            return resolveQualifiedName(use);
        }
        uses.computeIfAbsent(root, _ -> new ArrayList<>()).add(use);
        if (use.isCalled()) {
            return new Binding(1, JinjaType.ANY);
        }
        int length = root.equals("vars") && path.size() > 1 ? 2 : 1;
        var name = path.get(length - 1);
        var declared = declarations.findVariable(name).map(qualified -> useDeclaration(qualified, use));
        if (declared.isPresent() && !declared.get().mayBeMissing()) {
            return new Binding(length, declared.get().toJinjaType());
        }
        if (name.equals("item") && !isFile && !use.isOptional()) {
            reject(ExpressionErrors.createUnknownNameProblem(
                    use.position(),
                    "the variable \"item\" is defined only in a loop",
                    "add a \"loop\" key to the step"));
        }
        if (!isFile && !use.isOptional() && path.size() > 1 && isMisspelledNamespace(root, path.get(1))) {
            reject(ExpressionErrors.createUnknownNameProblem(
                    use.position(), "unknown name \"" + root + "\"", "did you mean " + root + "s?"));
        }
        hostVariables.add(name);
        return new Binding(length, MAGIC_TYPES.getOrDefault(name, JinjaType.ANY));
    }

    /** A variable of the runbook hides a namespace. In a file, which may be written for Ansible, so does any other. */
    private boolean isNamespace(List<String> path) {
        var root = path.getFirst();
        return NAMESPACES.contains(root)
                && !declarations.values().containsKey("vars." + root)
                && !(isFile && (path.size() == 1 || declarations.index().hasVariable(root)));
    }

    /** Recognizes {@code input.NAME} and {@code step.ID}, unless the inventory has such a variable. */
    private boolean isMisspelledNamespace(String root, String key) {
        return NAMESPACES.contains(root + "s")
                && declarations.listNamesWithPrefix(root + "s.").contains(key)
                && !declarations.index().hasVariable(root);
    }

    private Binding resolveQualifiedName(VariableUse use) {
        for (int length = 2; length <= use.path().size(); length++) {
            var name = String.join(".", use.path().subList(0, length));
            var declared = declarations.values().get(name);
            if (declared != null) {
                ExpressionErrors.findUnavailableValueProblem(name, declared, use.position(), step)
                        .ifPresent(this::reject);
                uses.computeIfAbsent(name, _ -> new ArrayList<>()).add(use);
                return new Binding(length, useDeclaration(name, use).toJinjaType());
            }
        }
        isComplete = false;
        ExpressionErrors.createUndeclaredNameProblem(use.path(), use.position(), declarations)
                .ifPresent(this::reject);
        return Binding.NONE;
    }

    private ExpressionType useDeclaration(String name, VariableUse use) {
        var definition = declarations.definitionOf(name);
        references.addAll(definition.references());
        if (definition.type().isSecret() && secretUse.isEmpty()) {
            secretUse = Optional.of(use.position());
        }
        return definition.type();
    }

    /** Records that the template computes the name of a variable. */
    void useAllVariables() {
        hostVariables.add("vars");
        for (var prefix : List.of("vars.", "inputs.")) {
            declarations
                    .listNamesWithPrefix(prefix)
                    .forEach(name -> references.addAll(
                            declarations.definitionOf(prefix + name).references()));
        }
    }

    private void reject(Problem problem) {
        isComplete = false;
        parser.problems().accept(problem);
    }

    /**
     * Returns the references of the template, including those of the inventory variables that it uses.
     *
     * @param words the names and strings in the template, which may select a variable of any host
     */
    Set<String> listReferences(Set<String> words) {
        var index = declarations.index();
        var all = new HashSet<>(references);
        var mentioned = new HashSet<>(hostVariables);
        if (isFile || hostVariables.contains("hostvars") || hostVariables.contains("vars")) {
            mentioned.addAll(words);
        }
        for (var name : index.listIndirectNames(mentioned)) {
            mentioned.add(name);
            declarations
                    .findVariable(name)
                    .ifPresent(declared ->
                            all.addAll(declarations.definitionOf(declared).references()));
        }
        hostVariables.stream().filter(name -> !SHARED.contains(name)).forEach(name -> all.add("vars." + name));
        mentioned.addAll(words);
        if (index.requestFacts(mentioned)
                || (index.inventory().hosts().isEmpty()
                        && hostVariables.stream().anyMatch(SHARED::contains))) {
            all.add(VariableDefinition.UNKNOWN_REFERENCE);
        }
        return Set.copyOf(all);
    }
}
