package dev.runbook.engine.controller.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.language.AnsibleContent;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookLoadResult.LoadedRunbook;
import dev.runbook.engine.language.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a runbook whose required inputs have no values. The check runs twice with different made-up values, and only
 * the errors that cannot be the fault of those values count.
 */
record PlaceholderInputs(LoadedRunbook loaded, List<InputDeclaration> missing) {
    /** The errors that a step has whatever the values of the inputs are. */
    private static final Set<String> STRUCTURAL_CODES =
            Set.of("unknown-variable", "unsafe-stage-boundary", "not-on-localhost", "reboot-of-controller");

    List<Problem> findErrors(Function<LoadedRunbook, List<Problem>> check) {
        var errors = check.apply(fill(1)).stream()
                .filter(problem -> problem.isError() && !mayDependOnValues(problem))
                .collect(Collectors.toCollection(ArrayList::new));
        if (!errors.isEmpty()) {
            errors.retainAll(check.apply(fill(2)));
        }
        return errors;
    }

    private LoadedRunbook fill(int variant) {
        var inputs = new LinkedHashMap<>(loaded.inputs());
        missing.forEach(input -> inputs.put(input.name(), createValue(input, variant)));
        return new LoadedRunbook(
                loaded.runbook(),
                loaded.inventory(),
                inputs,
                loaded.limit(),
                loaded.options(),
                loaded.unreachable(),
                List.of());
    }

    /** A value that a step rejects would hide the errors of the later steps, so it is a URL or an absolute path. */
    private static Object createValue(InputDeclaration input, int variant) {
        var path = "/value-" + variant + "-of-" + input.name();
        var choice = Optional.of(input.choices())
                .filter(choices -> !choices.isEmpty())
                .map(choices -> variant == 1 ? choices.getFirst() : choices.getLast());
        return switch (input.type()) {
            case STRING ->
                choice.orElse(
                        input.name().matches(".*(url|hook|endpoint|manager).*")
                                ? "https://example.invalid" + path
                                : path);
            case INT -> choice.map(Long::valueOf).orElse((long) variant);
            case BOOL -> variant == 1;
            case DURATION -> Duration.ofMinutes(variant);
            case PATH -> Path.of(path);
            case SECRET -> new SensitiveString("secret" + path).withRunbookInputName(input.name());
            case STRING_LIST -> List.of(path);
        };
    }

    private boolean mayDependOnValues(Problem problem) {
        if (STRUCTURAL_CODES.contains(problem.code())
                || !(problem.where() instanceof Problem.ProblemLocation.FileLocation(var position))) {
            return false;
        }
        return Stream.concat(loaded.runbook().steps().stream(), loaded.runbook().finalSteps().stream())
                .filter(step -> step.position().file().equals(position.file())
                        && step.position().line() <= position.line())
                .max(Comparator.comparingInt(step -> step.position().line()))
                .map(this::mayRejectValues)
                .orElse(true);
    }

    /** A command accepts any text. The variables of an Ansible task are not known. */
    private boolean mayRejectValues(Step step) {
        return AnsibleContent.of(step).isPresent()
                || (!step.call().type().name().equals("command")
                        && step.call().references().stream()
                                .anyMatch(name -> name.startsWith("vars.")
                                        || missing.stream().anyMatch(input -> name.equals("inputs." + input.name()))));
    }
}
