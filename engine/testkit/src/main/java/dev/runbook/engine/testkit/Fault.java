package dev.runbook.engine.testkit;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.Node;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** One fault at one action of a run on a real host. */
final class Fault {
    enum Kind {
        FAILURE_BEFORE("a failure before any effect of"),
        /** An action runs twice when its first result is lost. */
        FAILURE_AFTER_REPETITION("a failure after two attempts of"),
        CRASH_BEFORE("a crash of the controller before"),
        CRASH_AFTER("a crash of the controller after");

        private final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    private final Kind kind;
    private int actionsToPass;
    private volatile Optional<Action> victim = Optional.empty();

    /** Creates a fault at the action with the given zero-based position in the run. */
    Fault(Kind kind, int position) {
        this.kind = kind;
        this.actionsToPass = position;
    }

    boolean hasCrashedController() {
        return victim.isPresent() && (kind == Kind.CRASH_BEFORE || kind == Kind.CRASH_AFTER);
    }

    @Override
    public String toString() {
        return kind.description + " \"" + victim.map(Action::describe).orElse("an action that never ran") + "\"";
    }

    /** Returns a node that behaves like the given one, except at this fault. */
    Node injectInto(Node node) {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (_, method, arguments) -> {
                    if (hasCrashedController() && !method.getName().equals("close")) {
                        throw createCrash();
                    }
                    if (method.getName().equals("execute") && victim.isEmpty()) {
                        return execute(node, (ActionBatch) arguments[0], (ActionListener) arguments[1]);
                    }
                    try {
                        return method.invoke(node, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNullElse(e.getCause(), e);
                    }
                });
    }

    private BatchResult execute(Node node, ActionBatch batch, ActionListener listener) {
        var results = new ArrayList<ActionResult>();
        for (int index = 0;
                index < batch.actions().size() && results.stream().allMatch(ActionResult::succeeded);
                index++) {
            var action = batch.actions().get(index);
            var single = batch.slice(index, index + 1);
            Supplier<ActionResult> attempt =
                    () -> node.execute(single, (_, _) -> {}).results().getFirst();
            results.add(actionsToPass-- == 0 ? strike(action, attempt) : attempt.get());
            listener.onFinished(index, results.getLast());
        }
        return new BatchResult(results);
    }

    private ActionResult strike(Action action, Supplier<ActionResult> attempt) {
        victim = Optional.of(action);
        var failure = new ActionResult.FailedResult(OperationFailure.of("injected failure"), Duration.ZERO);
        return switch (kind) {
            case FAILURE_BEFORE -> failure;
            case FAILURE_AFTER_REPETITION -> {
                var _ = attempt.get();
                attempt.get().findFailure().ifPresent(cause -> {
                    throw new AssertionError(
                            "\"" + action.describe() + "\" must succeed when it is repeated: " + cause);
                });
                yield failure;
            }
            case CRASH_BEFORE -> throw createCrash();
            case CRASH_AFTER -> {
                var _ = attempt.get();
                throw createCrash();
            }
        };
    }

    private static RuntimeException createCrash() {
        return new IllegalStateException("injected crash");
    }
}
