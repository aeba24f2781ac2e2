package dev.runbook.etcd.operations.encryption;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a changed copy of an EncryptionConfiguration into the run's working directory.
 *
 * <p>Like every encryption action, it names keys but never contains one. The controller reads the configuration from
 * the hosts when an action runs, and keeps it only in memory.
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
        implements ControlPlaneAction, TimedAction {
    private static final ShellScript SCRIPT = ShellScript.of(StageEncryptionConfig.class, "encryption.sh");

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

    StageEncryptionConfig {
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
    public String describeProgress() {
        return "preparing the encryption configuration";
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

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.SendsSecret());
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return this::stageEncryptionConfig;
    }

    private ActionResult stageEncryptionConfig(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        var node = TunnelledMemberConnector.of(context.host()).node();
        try {
            var content = new EncryptionConfigStager(node).computeContent(this);
            return context.finishOnHost(SCRIPT.call(
                    "rb_stage_secret_file",
                    normalizePath(staged),
                    content.reveal(),
                    attributes.mode(),
                    formatOwner(attributes)));
        } catch (EncryptionException | NodeUnreachableException e) {
            return ActionResultParser.createRefusedResult(e.getMessage(), watch);
        }
    }

    /** Stages a file that only records which change it stands for, because a simulated host has no keys. */
    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        if (host.fileSystem().exists(staged)) {
            return createUnchangedResult();
        }
        host.fileSystem().createEntry(staged, describe(), attributes);
        return createSuccessResult();
    }
}
