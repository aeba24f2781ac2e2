package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.TaskUser;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.TemplateChecker;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.expression.MissingValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the unsupported parts of a task that a forecast cannot evaluate, so that they are reported before the first
 * change. Methods throw {@link JinjaException}.
 */
public final class SupportCheck {
    private SupportCheck() {}

    /**
     * Checks the module, the names of the arguments, the keywords and the filters of a task.
     *
     * @return the call with placeholders for the unknown arguments, unless the module rejects a placeholder
     */
    public static Optional<ModuleCall> checkTask(VariableSources sources, TaskScope scope, boolean isRescued) {
        var modules = sources.modules();
        var task = scope.task();
        task.own().entries().stream()
                .filter(entry -> !entry.name().matches("name|vars"))
                .flatMap(entry -> entry.value().streamScalars())
                .filter(Scalar::isTemplate)
                .forEach(text -> checkUnevaluated(scope, JinjaTemplate.parseVariable(text)));
        checkResultKeywords(scope);
        if (task.getCall().value() instanceof Mapping arguments) {
            for (var name : modules.getSyntax(task).conditions()) {
                Task.find(arguments, name).ifPresent(condition -> checkCondition(scope, condition));
            }
        }
        try {
            // These calls tell the forecast which hosts and which privileges the run needs.
            if (!modules.has(task, ModuleTrait.SETS_NAMED_VARIABLES)) {
                var _ = scope.keywords().findDelegate();
            }
            if (!modules.has(task, ModuleTrait.NEEDS_NO_HOST)
                    && task.findControl().isEmpty()) {
                var _ = new TaskUser(scope).findOtherUser();
            }
        } catch (MissingValueException e) {
            if (task.findInherited("delegate_to").isPresent()) {
                sources.stages().limits().noteUnknownHosts();
            }
        }
        try {
            return Optional.of(sources.privacy()
                    .track(new TaskEvaluator(sources, scope.withPlaceholders(), isRescued)::evaluate)
                    .get()
                    .call());
        } catch (MissingValueException e) {
            return Optional.empty();
        } catch (JinjaException e) {
            if (Refusals.isUnsupported(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public static void checkResultKeywords(TaskScope scope) {
        for (var keyword : List.of("changed_when", "failed_when", "until")) {
            scope.task().find(keyword).ifPresent(condition -> {
                checkCondition(scope, condition);
                condition.streamScalars().filter(text -> !text.isNull()).forEach(text -> checkVariables(scope, text));
            });
        }
    }

    /** Refuses the unreadable variables of a condition, which an evaluation that stops at an unknown result does not reach. */
    private static void checkVariables(TaskScope scope, Scalar condition) {
        for (var use : listUses(JinjaTemplate.parseCondition(condition))) {
            var path = use.path();
            if (use.isCalled() || use.isOptional() || !scope.isDefinedInFile(path.getFirst())) {
                continue;
            }
            try {
                var value = scope.lookUp(path.getFirst());
                for (var key : path.subList(1, path.size())) {
                    value = value instanceof Map<?, ?> map ? map.get(key) : null;
                }
                if (value != null) {
                    var _ = Values.requireComplete(value);
                }
            } catch (MissingValueException _) {
                // The variable depends on a result, so only the run can read it.
            } catch (JinjaException e) {
                if (!Refusals.isTaskFailure(e)) {
                    throw e.at(condition.position());
                }
            }
        }
    }

    public static void checkCondition(TaskScope scope, YamlValue condition) {
        condition
                .streamScalars()
                .filter(text -> !text.isNull())
                .forEach(text -> checkUnevaluated(scope, JinjaTemplate.parseCondition(text)));
    }

    /** Checks all of a template, because its evaluation has stopped at the first unknown value. */
    private static void checkUnevaluated(TaskScope scope, JinjaTemplate template) {
        checkTemplate(template, /* checksBranches= */ true);
        listUses(template).forEach(use -> checkResultField(scope, use));
    }

    private static List<TemplateChecker.VariableUse> listUses(JinjaTemplate template) {
        var uses = new ArrayList<TemplateChecker.VariableUse>();
        var _ = template.check(
                use -> {
                    uses.add(use);
                    return new TemplateChecker.Binding(1, JinjaType.ANY);
                },
                _ -> {},
                /* checksBranches= */ true);
        return uses;
    }

    /** Refuses a field of an earlier result that Ansible has, but that no run would supply. */
    private static void checkResultField(TaskScope scope, TemplateChecker.VariableUse use) {
        var name = use.path().getFirst();
        // The scope may still have the result of another module under the name that this task registers.
        boolean isOwnResult = scope.task()
                .find("register")
                .filter(own -> name.equals(own.toJavaValue()))
                .isPresent();
        if (use.path().size() < 2 || isOwnResult || !scope.isRegisteredResult(name)) {
            return;
        }
        var field = use.path().get(1);
        Object value = JinjaValue.None.NONE;
        try {
            if (scope.lookUp(name) instanceof Map<?, ?> result) {
                value = LazyMap.lookUp(result, field);
            }
        } catch (MissingValueException _) {
            // Only the run knows the value.
        } catch (JinjaException e) {
            if (Refusals.isUnsupported(e)) {
                throw e.at(use.position());
            }
        }
        // The run may never evaluate this part, so only a likely mistake is reported.
        if (value instanceof JinjaValue.Undefined(var failure)
                && failure.problem().isPresent()
                && !use.isOptional()
                && TaskResults.isMisspelledField(field)) {
            throw failure.at(use.position());
        }
    }

    /** Refuses unknown filters, tests and functions. */
    static void checkTemplate(JinjaTemplate template, boolean checksBranches) {
        var problems = new ArrayList<Problem>();
        var _ = template.check(
                use -> use.isCalled() && !use.path().getFirst().matches("lookup|query|q")
                        ? TemplateChecker.Binding.NONE
                        : new TemplateChecker.Binding(1, JinjaType.ANY),
                problems::add,
                checksBranches);
        for (var problem : problems) {
            if (problem.code().equals("unknown-function")
                    && problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)) {
                throw JinjaException.of(JinjaException.Kind.UNSUPPORTED, problem)
                        .at(position);
            }
        }
    }
}
