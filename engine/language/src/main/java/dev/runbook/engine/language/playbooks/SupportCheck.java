package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.TemplateChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the unsupported parts of a task that a forecast cannot evaluate, so that they are reported before the first
 * change. Methods throw {@link JinjaException}.
 */
final class SupportCheck {
    private SupportCheck() {}

    /**
     * Checks the module, the names of the arguments, the keywords and the filters of a task.
     *
     * @return the outcome with placeholders for the unknown arguments, unless the module rejects a placeholder
     */
    static Optional<Outcome> checkTask(TaskScope scope) {
        var task = scope.task;
        var values = new ArrayList<YamlValue>();
        task.own().entries().stream()
                .filter(entry -> !entry.name().matches("name|vars"))
                .forEach(entry -> values.add(entry.value()));
        values.stream()
                .flatMap(YamlValue::streamScalars)
                .filter(Scalar::isTemplate)
                .forEach(text -> checkTemplate(JinjaTemplate.parseVariable(text), /* checksBranches= */ true));
        checkResultKeywords(task);
        if (task.getModule().equals("assert") && task.getCall().value() instanceof Mapping arguments) {
            Task.find(arguments, "that").ifPresent(SupportCheck::checkCondition);
        }
        try {
            // These calls tell the forecast which hosts and which privileges the run needs.
            var _ = TaskEvaluator.findDelegate(scope);
            if (!task.getModule().matches("set_fact|debug|assert|fail|meta|include_.*")) {
                var _ = new TaskUser(scope).findOtherUser();
            }
        } catch (MissingValueException e) {
            scope.expansion.mayUseAnyHost |= task.findInherited("delegate_to").isPresent();
        }
        try {
            return Optional.of(
                    new TaskEvaluator(scope.withPlaceholders()).evaluate().outcome());
        } catch (MissingValueException e) {
            return Optional.empty();
        } catch (JinjaException e) {
            if (Refusals.isUnsupported(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    static void checkResultKeywords(Task task) {
        for (var keyword : List.of("changed_when", "failed_when", "until")) {
            task.find(keyword).ifPresent(SupportCheck::checkCondition);
        }
    }

    static void checkCondition(YamlValue condition) {
        condition
                .streamScalars()
                .filter(text -> !text.isNull())
                .forEach(text -> checkTemplate(JinjaTemplate.parseCondition(text), /* checksBranches= */ true));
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
