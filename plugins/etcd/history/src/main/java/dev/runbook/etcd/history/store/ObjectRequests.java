package dev.runbook.etcd.history.store;

import com.google.common.collect.Lists;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.core.wal.LogGapException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.io.function.IOConsumer;

/** Sends a request for each of many objects. Concurrency hides the latency of S3, and the limit protects other stores. */
final class ObjectRequests {
    private static final int MAX_CONCURRENT_REQUESTS = 16;

    private ObjectRequests() {}

    /** Works through the objects in order. Returns those that are at fault, and throws any other failure. */
    static <T> Map<T, IOException> run(List<T> objects, IOConsumer<T> request) throws IOException {
        var failures = new LinkedHashMap<T, IOException>();
        for (var batch : Lists.partition(objects, MAX_CONCURRENT_REQUESTS)) {
            var failed = NodeSet.findInParallel(batch, object -> trySend(request, object));
            for (var failure : failed.values()) {
                requireFaultOfObject(failure);
            }
            failures.putAll(failed);
        }
        return failures;
    }

    private static <T> Optional<IOException> trySend(IOConsumer<T> request, T object) {
        try {
            request.accept(object);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    /** Throws a failure unless it shows that one object is damaged, unreadable or gone. Such an object hides no other. */
    static void requireFaultOfObject(IOException failure) throws IOException {
        if (!(failure instanceof BackupCryptoException
                || failure instanceof LogGapException
                || BackupStoreException.hasKind(failure, FailureKind.MISSING)
                || BackupStoreException.hasKind(failure, FailureKind.UNREADABLE))) {
            throw failure;
        }
    }
}
