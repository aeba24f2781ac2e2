package dev.runbook.engine.interpreter;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.interpreter.run.PlaybookRun;
import dev.runbook.engine.interpreter.stage.FinallyValues;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.HostReads;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Turns the tasks of a playbook into steps, one stage at a time. The tasks are evaluated on a separate thread, whose
 * stack is the position in the playbook. That thread runs only while a method of this class waits for it.
 */
public final class Interpreter implements AutoCloseable {
    /** The argument that makes every connection use sudo, because a task has {@code become}. */
    public static final RunbookLoadRequest.InputArgument ESCALATION = PlaybookRun.ESCALATION;

    private static final long STACK_BYTES = 16L * 1024 * 1024;

    private final PlaybookRun.Source source;
    private final Thread thread;
    private final BlockingQueue<Stages.Reply> replies = new LinkedBlockingQueue<>();

    private volatile CompletableFuture<Progress> progress = new CompletableFuture<>();
    private volatile boolean isWaiting;
    private volatile Supplier<FinallyValues> finallyVariables = FinallyValues::new;

    private volatile IntConsumer taskListener = _ -> {};

    /** Creates an interpreter that also runs the handlers that earlier runs have left due. */
    public Interpreter(
            Catalog catalog,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            HostReader reader,
            RunIdentity run,
            InheritedHandlers inherited) {
        source = new PlaybookRun.Source(
                catalog,
                request,
                loaded,
                run,
                hosts -> taskListener.accept(hosts),
                new HostReads.FirstStage(),
                new HashMap<>(),
                new HashSet<>(),
                inherited);
        thread = Thread.ofPlatform()
                .name("interpreter")
                .daemon()
                .stackSize(STACK_BYTES)
                .uncaughtExceptionHandler((_, failure) -> progress.completeExceptionally(failure))
                .unstarted(() -> {
                    var last = new PlaybookRun(source, reader, Optional.of(new Handover())).run();
                    progress.complete(last);
                });
    }

    /** Sets the listener that receives the number of hosts of each evaluated task, also in a forecast. */
    public void setTaskListener(IntConsumer listener) {
        taskListener = listener;
    }

    /** Evaluates the tasks of the first stage. */
    public Progress start() {
        thread.start();
        return awaitProgress();
    }

    /** Evaluates the tasks after the first stage without results. A replay does not need the answers of {@code reader}. */
    public Forecast forecast(HostReader reader) {
        return new PlaybookRun(source, reader, Optional.empty()).forecast();
    }

    /** Returns the variables for the {@code finally} section whose values are known now. */
    public FinallyValues readFinallyVariables() {
        return finallyVariables.get();
    }

    /** Continues with the results of a finished stage, or without results after a failure that awaits its cleanup. */
    public Progress next(Map<StepResult.Key, StepResult> results) {
        if (!isWaiting) {
            throw new IllegalStateException("the interpreter has ended");
        }
        return resume(new Stages.Reply(Stages.Reply.Kind.FINISHED, results, Map.of()));
    }

    /** Like {@link #next} after a failure, for a run that will stop instead of rolling back. */
    public Progress cleanUpBeforeStop() {
        return resume(new Stages.Reply(Stages.Reply.Kind.STOPPING, Map.of(), Map.of()));
    }

    /** Continues after a stage that could not be planned or finished, with the results that exist. */
    public Progress.Failure abort(Map<StepResult.Key, StepResult> results) {
        return isWaiting
                ? (Progress.Failure) resume(new Stages.Reply(Stages.Reply.Kind.ABORTED, results, Map.of()))
                : new Progress.Failure(List.of(), List.of(), List.of(), false, false, Map.of(), Optional.empty());
    }

    /**
     * Repeats the task after a failure that is retriable.
     *
     * @param results all results that the stage before that failure has by now
     * @param dueHandlers the {@link Progress.Failure#dueHandlers} with which the run has stopped
     */
    public Progress retry(Map<StepResult.Key, StepResult> results, Map<String, List<String>> dueHandlers) {
        return resume(new Stages.Reply(Stages.Reply.Kind.RETRY, results, dueHandlers));
    }

    @Override
    public void close() {
        isWaiting = false;
        thread.interrupt();
    }

    private Progress resume(Stages.Reply reply) {
        isWaiting = false;
        progress = new CompletableFuture<>();
        replies.add(reply);
        return awaitProgress();
    }

    private Progress awaitProgress() {
        try {
            return progress.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private final class Handover implements Stages.Engine {
        @Override
        public Stages.Reply await(Progress reached) {
            return awaitReply(reached);
        }

        @Override
        public void acceptFinallyVariables(Supplier<FinallyValues> values) {
            finallyVariables = values;
        }
    }

    private Stages.Reply awaitReply(Progress reached) {
        isWaiting = true;
        progress.complete(reached);
        try {
            return replies.take();
        } catch (InterruptedException e) {
            throw new CancellationException("the interpreter has been closed");
        }
    }
}
