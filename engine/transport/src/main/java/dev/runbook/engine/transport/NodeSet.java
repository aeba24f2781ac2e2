package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Phaser;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The hosts of a run, by name. A run works on the hosts in parallel, with one thread per host. */
public record NodeSet(SequencedMap<String, Node> nodes) implements AutoCloseable {
    /**
     * A cached pool of platform threads. The threads are reused because a run needs one thread per host for every step.
     * Virtual threads are avoided because their socket poller threads never terminate, which delays JVM exit by 0.3 s.
     */
    private static final ExecutorService THREADS = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), NodeSet::newThread);

    private static final AtomicInteger NEXT_THREAD_NUMBER = new AtomicInteger();

    /**
     * Creates a numbered worker thread. The JDK's thread factory is avoided because it generates bytecode on first use,
     * which delays startup.
     */
    private static Thread newThread(Runnable work) {
        return Thread.ofPlatform()
                .daemon()
                .name("host-" + NEXT_THREAD_NUMBER.getAndIncrement())
                .unstarted(work);
    }

    public NodeSet {
        nodes = java.util.Collections.unmodifiableSequencedMap(new LinkedHashMap<>(nodes));
    }

    public Node node(String host) {
        var node = nodes.get(host);
        if (node == null) {
            throw new IllegalArgumentException("there is no connection to " + host);
        }
        return node;
    }

    /** Returns the nodes of the hosts that pass the test. The nodes are shared with this set. */
    public NodeSet select(Predicate<String> isSelected) {
        var selected = new LinkedHashMap<>(nodes);
        selected.keySet().removeIf(isSelected.negate());
        return new NodeSet(selected);
    }

    /** Returns the clock of the simulation, or empty if the hosts are real. */
    public Optional<Clock> findVirtualClock() {
        return nodes.values().stream()
                .flatMap(node -> node.findVirtualClock().stream())
                .findFirst();
    }

    public boolean isSimulated() {
        return findVirtualClock().isPresent();
    }

    public void relaxSudoLogPolicy(SudoLogPolicy policy) {
        nodes.values().forEach(node -> node.relaxSudoLogPolicy(policy));
    }

    public void cancel() {
        cancel(nodes.keySet());
    }

    /** Cancels the actions on the given hosts in parallel, so that a host that is not responding delays no other. */
    public void cancel(Collection<String> hosts) {
        if (isSimulated()) {
            // A simulation must stay deterministic.
            hosts.forEach(host -> node(host).cancel());
            return;
        }
        runInParallel(hosts, host -> {
            node(host).cancel();
            return host;
        });
    }

    /** Closes all host connections immediately, without waiting for responses. May be called from any thread. */
    public void disconnect() {
        nodes.values().forEach(Node::close);
    }

    @Override
    public void close() {
        runInParallel(nodes.keySet(), host -> {
            node(host).close();
            return host;
        });
    }

    /** Applies a function to all hosts in parallel, and returns the results in the order of the hosts. */
    public static <H, T> SequencedMap<H, T> runInParallel(Collection<H> hosts, Function<H, T> work) {
        var unfinished = new Phaser(1);
        var running = new LinkedHashMap<H, Future<T>>();
        try {
            for (var host : hosts) {
                var task = createTask(() -> work.apply(host));
                running.put(host, task);
                startTask(task, unfinished);
            }
            var results = new LinkedHashMap<H, T>();
            for (Map.Entry<H, Future<T>> entry : running.entrySet()) {
                results.put(entry.getKey(), awaitResult(entry.getValue(), new ArrayList<>(running.values())));
            }
            return results;
        } finally {
            // Wait even after an interrupt or an exception, so that no task is still running when the caller continues.
            unfinished.arriveAndAwaitAdvance();
        }
    }

    /** Applies a function to all hosts in parallel, and returns the results that are present, in the order of the hosts. */
    public static <H, T> SequencedMap<H, T> findInParallel(Collection<H> hosts, Function<H, Optional<T>> work) {
        var found = new LinkedHashMap<H, T>();
        runInParallel(hosts, work).forEach((host, result) -> result.ifPresent(value -> found.put(host, value)));
        return found;
    }

    /** Applies a function to all hosts in parallel, and joins the lists in the order of the hosts. */
    public static <H, T> List<T> listInParallel(Collection<H> hosts, Function<H, List<T>> work) {
        return runInParallel(hosts, work).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    /** An operation that needs a connection to its host. */
    @FunctionalInterface
    public interface HostOperation<H> {
        void runOn(H host) throws NodeUnreachableException;
    }

    /** Runs an operation on all hosts in parallel, and returns the failures in the order of the hosts. */
    public static <H> SequencedMap<H, NodeUnreachableException> tryInParallel(
            Collection<H> hosts, HostOperation<H> operation) {
        return findInParallel(hosts, host -> {
            try {
                operation.runOn(host);
                return Optional.empty();
            } catch (NodeUnreachableException e) {
                return Optional.of(e);
            }
        });
    }

    /** Starts a task on a separate thread and returns a supplier that waits for the result. */
    public static <T> Supplier<T> startAsync(Supplier<T> work) {
        var task = createTask(work);
        THREADS.execute(task);
        return () -> awaitResult(task, List.of(task));
    }

    private static <T> FutureTask<T> createTask(Supplier<T> work) {
        return new FutureTask<>(Invocation.propagate(work)::get);
    }

    private static void startTask(Runnable task, Phaser unfinished) {
        unfinished.register();
        try {
            THREADS.execute(() -> {
                try {
                    task.run();
                } finally {
                    unfinished.arriveAndDeregister();
                }
            });
        } catch (RuntimeException | Error noThread) {
            unfinished.arriveAndDeregister();
            throw noThread;
        }
    }

    private static <T> T awaitResult(Future<T> future, Collection<Future<T>> all) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "an operation on one of the hosts threw an unexpected exception", e.getCause());
        } catch (InterruptedException e) {
            all.forEach(other -> other.cancel(true));
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the operations on the hosts to finish", e);
        }
    }
}
