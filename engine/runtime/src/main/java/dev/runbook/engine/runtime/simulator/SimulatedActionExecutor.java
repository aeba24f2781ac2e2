package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.execute.ActionSequenceNumbers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the effects of actions to a simulated host. */
final class SimulatedActionExecutor {
    private final SimulatedNode node;
    private final SimulatedFileSystem tree;
    private final SimulatedUnitActions units;
    private final SimulatedPathActions paths;

    private final Set<String> completedReboots = new HashSet<>();

    SimulatedActionExecutor(SimulatedNode node) {
        this.node = node;
        this.tree = node.tree;
        this.units = new SimulatedUnitActions(node);
        this.paths = new SimulatedPathActions(node);
    }

    /** Applies an action or, if {@code partial} is true, the effect that an interruption could leave behind. */
    ActionResult apply(Action action, long number, boolean partial) {
        var origin = node.currentRunId() + "/" + number;
        return switch (action) {
            case FileAction file -> applyFileAction(file, partial);
            case TransferAction.SendFile send -> tree.uploadFile(send, partial);
            case TransferAction.DownloadUrl download ->
                tree.exists(download.path()) ? createSuccessResult() : downloadUrl(download);
            case TransferAction.RelayFile relay -> tree.exists(relay.path()) ? createSuccessResult() : relayFile(relay);
            case TransferAction.FetchFile fetch -> fetchFile(fetch);
            case SystemdUnitAction service -> units.apply(service, number);
            case RunCommandAction program -> {
                if (program.hasUndoOfAuthor()) {
                    units.recordRunningUnits(number);
                }
                yield recordExecution(program, number, node.commands.run(program, origin, this::simulateSystemctl));
            }
            case RebootHost reboot -> reboot(reboot, number);
            case ControllerEvaluatedAction _ -> createSuccessResult();
            case PluginAction plugin -> {
                node.commands.noteEffectsOf(plugin);
                yield plugin.simulate(node);
            }
            case WaitForProbeAction _ ->
                throw new IllegalArgumentException(
                        "internal error: the simulator cannot execute a wait action as an action that changes the"
                                + " host");
        };
    }

    /** Reboots the simulated host, unless this action has already rebooted it (see reboot.sh). */
    private ActionResult reboot(RebootHost reboot, long number) {
        if (completedReboots.add(node.currentRunId() + "/" + number)) {
            node.services.reboot();
            return recordExecution(reboot, number, createSuccessResult());
        }
        return createSuccessResult();
    }

    private ActionResult recordExecution(Action action, long number, ActionResult result) {
        if (action.changesHostState() && result instanceof ActionResult.SuccessResult) {
            boolean undo = ActionSequenceNumbers.isUndo(number);
            node.executions.add(new SimulatedNode.ExecutedCommandOrReboot(
                    undo ? ActionSequenceNumbers.toUndoStepIndex(number) : ActionSequenceNumbers.toStepIndex(number),
                    undo,
                    action));
        }
        return result;
    }

    /** Simulates {@code systemctl VERB UNIT}, and returns false if the verb or the unit is not simulated. */
    private boolean simulateSystemctl(String verb, String unit) {
        var action = Map.<String, SystemdUnitAction>of(
                        "start",
                        new SystemdUnitAction.StartUnit(unit),
                        "stop",
                        new SystemdUnitAction.StopUnit(unit),
                        "restart",
                        new SystemdUnitAction.RestartUnit(unit))
                .get(verb);
        return action != null
                && node.services.runningStateByUnit().containsKey(unit)
                && units.apply(action, 0).succeeded();
    }

    private ActionResult applyFileAction(FileAction action, boolean partial) {
        for (var path : action.streamAffectedPaths().toList()) {
            var readOnly = tree.findReadOnlyReason(path)
                    .or(() -> tree.findReadOnlyReason(SimulatedFileSystem.getParentPath(path)));
            if (readOnly.isPresent()) {
                return createFailedResult("cannot modify " + path + ": " + readOnly.get());
            }
        }
        return switch (action) {
            case FileAction.CreateDirectory create -> tree.createDirectory(create);
            case FileAction.RemoveEmptyDirectory remove -> tree.removeEmptyDirectory(remove.path());
            case FileAction.RemoveUploadedFile remove -> removeUploadedFile(remove.path());
            case FileAction.MovePath move -> movePath(move);
            case PathAction change -> paths.apply(change, partial);
            case FileAction.RestorePath restore ->
                paths.restore(restore.keepsUsedDirectory().orElse(false));
            case FileAction.ArchiveRetainedPaths _ -> paths.archive();
            case FileAction.SetFileAttributes set -> tree.setAttributes(set.path(), set.attributes());
            case FileAction.ExtractDirectory extract -> extractDirectory(extract);
            case FileAction.ExtractFiles extract -> extractFiles(extract);
        };
    }

    private ActionResult movePath(FileAction.MovePath move) {
        node.findInModels(model -> model.findServiceUsing(move.from()).or(() -> model.findServiceUsing(move.to())))
                .ifPresent(service -> node.simulation()
                        .recordViolation(node.name() + " moved " + move.from() + " while " + service
                                + " was using the source or destination"));
        return tree.move(move.from(), move.to());
    }

    private ActionResult removeUploadedFile(String path) {
        return path.contains("runbook-")
                ? tree.removeAll(List.of(path, path + ".part"))
                : createPreconditionFailedResult(
                        "cannot remove " + path + ", because it is not inside a directory created by the run");
    }

    /** Simulates extracting an archive by creating a private, empty directory, as the content is unknown. */
    private ActionResult extractDirectory(FileAction.ExtractDirectory extract) {
        return tree.exists(extract.archive())
                ? tree.createDirectory(new FileAction.CreateDirectory(extract.path(), PathAttributes.PRIVATE_DIRECTORY))
                : createPreconditionFailedResult(extract.archive() + " does not exist");
    }

    /** Simulates extracting an archive by creating placeholder files that contain its hash and their own path. */
    private ActionResult extractFiles(FileAction.ExtractFiles extract) {
        if (tree.exists(extract.into())) {
            return createUnchangedResult();
        }
        var archive = tree.findContent(extract.archive());
        if (archive.isEmpty() || !tree.exists(SimulatedFileSystem.getParentPath(extract.into()))) {
            return createPreconditionFailedResult("cannot extract the archive, because " + extract.archive()
                    + " or the parent directory of " + extract.into() + " does not exist");
        }
        tree.createEntry(extract.into(), SimulatedFileSystem.DIRECTORY, PathAttributes.PRIVATE_DIRECTORY);
        for (var path : extract.paths()) {
            var name = path.substring(path.lastIndexOf('/'));
            tree.createEntry(extract.into() + name, archive.get() + path, PathAttributes.PRIVATE_FILE);
        }
        return createSuccessResult();
    }

    private ActionResult downloadUrl(TransferAction.DownloadUrl download) {
        node.commands.recordAssumption("assuming that the host can " + download.describe());
        var sha256 = download.checksum()
                .findSha256()
                .orElseGet(() -> Sha256.hashText(download.checksum().toString()));
        tree.putHashedFile(download.path(), sha256, PathAttributes.PRIVATE_FILE);
        return createSuccessResult();
    }

    /** The planner has refused a source that is certain to be missing, so a missing file is one that a command creates. */
    private ActionResult relayFile(TransferAction.RelayFile relay) {
        var name = relay.source() + " on " + relay.sourceHost();
        var content = node.simulation()
                .findFileSystem(relay.sourceHost())
                .flatMap(source -> source.findContent(relay.source()));
        if (content.isEmpty()) {
            node.commands.recordAssumption("assuming that an earlier step creates " + name);
        }
        // Two files with unknown content must not look equal.
        tree.createEntry(
                relay.path(),
                content.filter(text -> !text.equals(InspectedPathLoader.UNKNOWN_CONTENT))
                        .orElse(name),
                PathAttributes.PRIVATE_FILE);
        return createSuccessResult();
    }

    private ActionResult fetchFile(TransferAction.FetchFile fetch) {
        var content = tree.findContent(fetch.path());
        if (content.isEmpty()) {
            return paths.refuseUnlessCommandMayHaveHelped(fetch, fetch.path() + " does not exist");
        }
        if (!node.simulation().context().writesFiles()) {
            return createSuccessResult();
        }
        var generated = node.findInModels(model -> model.interceptFetch(fetch));
        if (generated.isPresent()) {
            return generated.get();
        }
        try {
            var sent = tree.findUpload(content.get());
            var bytes = sent.isPresent()
                    ? Files.readAllBytes(sent.get().source())
                    : content.get().getBytes(StandardCharsets.UTF_8);
            if (Files.exists(fetch.target(), LinkOption.NOFOLLOW_LINKS)) {
                return Files.isRegularFile(fetch.target()) && Arrays.equals(Files.readAllBytes(fetch.target()), bytes)
                        ? createUnchangedResult()
                        : createPreconditionFailedResult(fetch.target()
                                + " already exists on this machine with different content and was not overwritten");
            }
            Files.createDirectories(fetch.target().toAbsolutePath().resolveSibling(""));
            Files.write(fetch.target(), bytes, StandardOpenOption.CREATE_NEW);
            return createSuccessResult();
        } catch (IOException e) {
            return createFailedResult("cannot write " + fetch.target() + ": " + e.getMessage());
        }
    }
}
