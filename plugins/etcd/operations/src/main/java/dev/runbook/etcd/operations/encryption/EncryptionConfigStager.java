package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Computes the next version of a host's EncryptionConfiguration from the files that the hosts have now. */
record EncryptionConfigStager(RemoteShellNode node) {
    private static final int MAX_FILE_BYTES = 256 << 10;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Returns the content to stage. Fails if another API server is not ready for the change, which can happen if a file
     * was edited while the run was paused.
     */
    SensitiveString computeContent(StageEncryptionConfig stage) throws EncryptionException, NodeUnreachableException {
        var key = stage.key();
        try {
            return new SensitiveString(
                    switch (stage.change()) {
                        case ADD -> addKey(stage).revealText();
                        case USE -> changeInStepWithPeers(stage, file -> file.withWriteKey(key));
                        case COPY -> readText(node, stage.source());
                        case REMOVE_OTHERS -> changeInStepWithPeers(stage, file -> file.withOnlyKey(key));
                    });
        } catch (IllegalArgumentException e) {
            throw new EncryptionException("cannot change " + stage.source() + ": " + e.getMessage());
        }
    }

    /** Hosts change one at a time, so the key is generated exactly once, even if the run is resumed. */
    private RotatableConfiguration addKey(StageEncryptionConfig stage)
            throws EncryptionException, NodeUnreachableException {
        var own = readConfiguration(node, stage.source());
        var added = Optional.<RotatableConfiguration>empty();
        for (var peer : stage.peers().entrySet()) {
            var theirs = readConfiguration(findPeer(peer.getKey()), peer.getValue());
            if (!theirs.withoutKey(stage.key()).hasSameContent(own)) {
                throw createDifferenceException(peer);
            }
            if (theirs.hasKey(stage.key())) {
                added = Optional.of(theirs);
            }
        }
        return added.orElseGet(() -> own.withNewKey(stage.key()));
    }

    /** Applies a change, provided that the same change gives the same result on every other host. */
    private String changeInStepWithPeers(
            StageEncryptionConfig stage, Function<RotatableConfiguration, RotatableConfiguration> change)
            throws EncryptionException, NodeUnreachableException {
        var changed = change.apply(readConfiguration(node, stage.source()));
        for (var peer : stage.peers().entrySet()) {
            var theirs = readConfiguration(findPeer(peer.getKey()), peer.getValue());
            try {
                if (!change.apply(theirs).hasSameContent(changed)) {
                    throw createDifferenceException(peer);
                }
            } catch (IllegalArgumentException e) {
                throw new EncryptionException("the API server on " + peer.getKey() + " is not ready for this change: "
                        + peer.getValue() + ": " + e.getMessage());
            }
        }
        return changed.revealText();
    }

    private EncryptionException createDifferenceException(Map.Entry<String, String> peer) {
        return new EncryptionException("the encryption configurations on " + node.name() + " and " + peer.getKey()
                + " differ; undo the edit of " + peer.getValue() + ", and keep every key");
    }

    private RemoteShellNode findPeer(String name) throws EncryptionException {
        return node.findPeer(name)
                .orElseThrow(() -> new EncryptionException("host " + name + " does not take part in this run"));
    }

    static RotatableConfiguration readConfiguration(RemoteShellNode host, String path)
            throws EncryptionException, NodeUnreachableException {
        try {
            return RotatableConfiguration.parse(readText(host, path));
        } catch (IllegalArgumentException e) {
            throw new EncryptionException("cannot use " + path + " on " + host.name() + ": " + e.getMessage());
        }
    }

    static String readText(RemoteShellNode host, String path) throws EncryptionException, NodeUnreachableException {
        var result = host.query(List.of(new HostQuery.TextFileQuery(path, MAX_FILE_BYTES)), READ_TIMEOUT)
                .getFirst();
        if (result instanceof HostQueryResult.TextResult(var text)) {
            return text;
        }
        throw new EncryptionException("cannot read " + path + " on " + host.name() + ": "
                + (result instanceof HostQueryResult.QueryFailure(var reason) ? reason : "the file does not exist"));
    }
}
