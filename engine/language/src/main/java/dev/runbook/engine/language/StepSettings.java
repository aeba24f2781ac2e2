package dev.runbook.engine.language;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.language.Step.FailurePolicy;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The values of the keys that steps, blocks and includes have in common. A step inherits them from the blocks that
 * enclose it.
 *
 * @param hosts the host pattern, or empty if none was specified or the pattern is invalid
 * @param declaresHosts whether a {@code hosts} key applies, so that an invalid pattern causes no second error
 * @param blocks the enclosing blocks, outermost first
 */
record StepSettings(
        Optional<String> name,

        Optional<HostPattern> hosts,
        boolean declaresHosts,
        Optional<HostPattern> delegate,
        Optional<StepWhenCondition> when,
        Optional<Duration> timeout,
        boolean runOnce,
        Set<String> tags,
        FailurePolicy onFailure,
        List<LintRuleSuppression> suppressions,
        List<StepBlock> blocks) {
    static final StepSettings DEFAULTS = new StepSettings(
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Set.of(),
            FailurePolicy.ROLLBACK,
            List.of(),
            List.of());

    StepSettings withHosts(Optional<HostPattern> pattern) {
        return new StepSettings(
                name, pattern, true, delegate, when, timeout, runOnce, tags, onFailure, suppressions, blocks);
    }

    StepSettings withSuppressions(List<LintRuleSuppression> added) {
        var all = Stream.concat(added.stream(), suppressions.stream()).toList();
        return new StepSettings(
                name, hosts, declaresHosts, delegate, when, timeout, runOnce, tags, onFailure, all, blocks);
    }

    /** Returns these settings for a step that is in the given blocks, and runs where and when {@code origin} runs. */
    StepSettings forAddedStep(Step origin, List<StepBlock> enclosing) {
        return new StepSettings(
                name,
                Optional.of(origin.hosts()),
                true,
                delegate,
                origin.when(),
                timeout,
                runOnce,
                origin.tags(),
                onFailure,
                suppressions,
                enclosing);
    }

    StepSettings inBlock(StepBlock block) {
        var all = Stream.concat(blocks.stream(), Stream.of(block)).toList();
        return new StepSettings(
                name, hosts, declaresHosts, delegate, when, timeout, runOnce, tags, onFailure, suppressions, all);
    }

    /** Returns a step with these settings. Without a name, the step is named after its type. */
    Step createStep(
            int index, Optional<String> id, boolean ifPresent, StepInvocation<?> call, SourcePosition position) {
        return new Step(
                index,
                name.orElse(call.type().name()),
                id,
                hosts.orElseGet(HostPattern::all),
                delegate,
                when,
                timeout,
                runOnce,
                ifPresent,
                tags,
                onFailure,
                suppressions,
                call,
                blocks,
                position);
    }
}
