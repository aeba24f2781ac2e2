package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.ApiServerAccess;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Actions that rotate the keys of an EncryptionConfiguration. They name keys but never contain one. The controller
 * reads the configuration from the hosts when an action runs, and keeps it only in memory.
 */
public sealed interface EncryptionAction extends ControlPlaneAction {
    /** A change to an EncryptionConfiguration, with the condition that all other API servers must meet first. */
    enum KeyChange {
        /** Adds the key for decryption. The first host gets a random key, and the other hosts get a copy. */
        ADD,
        /** Encrypts with the key. Every API server must have the key. */
        USE,
        /** Changes nothing, so that the result is a copy with all keys. */
        COPY,
        /** Removes all other keys. Every API server must encrypt with the key. */
        REMOVE_OTHERS
    }

    /**
     * Writes a changed copy of an EncryptionConfiguration into the run's working directory.
     *
     * @param key the name of the new key
     * @param peers the paths of the configurations of the other API servers, by host
     */
    @StoredName("encryption.stage-config")
    record StageEncryptionConfig(
            String source,
            String staged,
            PathAttributes attributes,
            KeyChange change,
            String key,
            Map<String, String> peers)
            implements EncryptionAction {
        public StageEncryptionConfig {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }

        @Override
        public String describe() {
            return "prepare a copy of " + source + " that "
                    + switch (change) {
                        case ADD -> "also decrypts with the new key " + key;
                        case USE -> "encrypts with " + key;
                        case COPY -> "keeps the old keys";
                        case REMOVE_OTHERS -> "has no key other than " + key;
                    };
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return true;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new FileAction.RemoveUploadedFile(staged));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(staged, new PathState.FileWithUnknownContent(attributes));
        }
    }

    /**
     * Sends an empty patch for every object that the configuration encrypts. An API server then stores the object
     * again if it was not encrypted with the current key (Kubernetes: apiserver/pkg/storage/etcd3/store.go,
     * {@code GuaranteedUpdate}). Unlike a replacement, an empty patch cannot overwrite a concurrent change.
     */
    @StoredName("encryption.rewrite-objects")
    record RewriteEncryptedObjects(ApiServerAccess api, String configuration, Duration deadline)
            implements EncryptionAction {
        @Override
        public String describe() {
            return "store every object that " + configuration + " encrypts again, with its content unchanged";
        }

        @Override
        public boolean changesHostState() {
            return false;
        }
    }
}
