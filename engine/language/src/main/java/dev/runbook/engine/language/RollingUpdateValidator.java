package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the {@code serial} key, and rejects the steps that cannot run batch by batch. */
record RollingUpdateValidator(Consumer<Problem> problems) {
    private static final Pattern BATCH_SIZE = Pattern.compile("[1-9][0-9]{0,5}");

    /** Returns the number of hosts in each batch, or empty if the block has no valid {@code serial} key. */
    OptionalInt readBatchSize(YamlMappingReader keys, List<StepBlock> enclosing) {
        var value = keys.find("serial");
        if (value.isEmpty()) {
            return OptionalInt.empty();
        }
        var position = value.get().position();
        if (enclosing.stream().anyMatch(block -> block.serial().isPresent())) {
            problems.accept(Problem.at(
                    position,
                    "nested-serial",
                    "this block is already inside a serial block",
                    "remove one of the two \"serial\" keys"));
            return OptionalInt.empty();
        }
        if (!(value.get() instanceof YamlValue.Scalar size)
                || !BATCH_SIZE.matcher(size.text()).matches()) {
            keys.reportWrongType(
                    value.get(),
                    "\"serial\" must be a number of hosts",
                    "use `serial: 1` to change one host at a time; percentages and lists are not supported");
            return OptionalInt.empty();
        }
        return OptionalInt.of(Integer.parseInt(size.text()));
    }

    /** Reports a cluster-wide step that is in a serial block or uses {@code delegate_to}. */
    void checkStepType(Step step) {
        if (step.findEnclosingRollingUpdateBlock().isEmpty() && step.delegate().isEmpty()) {
            return;
        }
        var type = step.call().type();
        if (StepSafeguards.changesAllHostsTogether(step.call().resolvePreconditionsAndEffects(Map.of()))) {
            boolean serial = step.findEnclosingRollingUpdateBlock().isPresent();
            problems.accept(Problem.at(
                    step.position(),
                    "cluster-wide-step",
                    "step type \"" + type.name() + "\" acts on the whole cluster, so it cannot "
                            + (serial ? "run in a serial block" : "be delegated"),
                    serial
                            ? "move the step out of the block; to keep the changes of each batch, use a `checkpoint`"
                                    + " step"
                            : "remove \"delegate_to\" from the step"));
        }
    }
}
