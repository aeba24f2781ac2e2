package dev.runbook.fleet;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Lends etcd clusters under systemd. A borrower may do anything to its cluster, and returns it with {@link
 * TestCluster#close}. The pool then resets the hosts, or removes the cluster if the reset fails. Every borrower
 * therefore gets hosts that have just booted for the first time. Thread-safe.
 */
public final class TestClusterPool implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TestClusterPool.class.getName());

    private record Shape(DebianSuite suite, int members) {}

    private final Map<Shape, Queue<TestCluster>> idle = new ConcurrentHashMap<>();

    /** Returns a healthy cluster for exclusive use. Starts a new cluster if none of this shape is idle. */
    public TestCluster lease(DebianSuite suite, int members) {
        var queue = idle.computeIfAbsent(new Shape(suite, members), _ -> new ConcurrentLinkedQueue<>());
        var reused = queue.poll();
        var cluster = reused == null ? TestCluster.startResettable(suite, members) : boot(reused);
        return cluster.lend(() -> takeBack(cluster, queue));
    }

    private static TestCluster boot(TestCluster cluster) {
        try {
            cluster.boot();
            return cluster;
        } catch (RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private static void takeBack(TestCluster cluster, Queue<TestCluster> queue) {
        try {
            cluster.reset();
            queue.add(cluster);
        } catch (RuntimeException failed) {
            LOG.log(Level.WARNING, "removing a test cluster that cannot be reset: {0}", failed.getMessage());
            cluster.close();
        }
    }

    /** Removes the idle clusters. The remaining clusters are removed when the JVM exits. */
    @Override
    public void close() {
        for (var queue : idle.values()) {
            for (var cluster = queue.poll(); cluster != null; cluster = queue.poll()) {
                cluster.close();
            }
        }
    }
}
