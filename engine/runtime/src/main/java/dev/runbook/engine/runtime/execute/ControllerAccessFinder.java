package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds out whether an action on a host also uses the controller's files or its credentials for a backup store.
 *
 * <p>The search visits every component of the action, including nested undo actions, so it also covers actions that are
 * added later. It relies on one convention: a {@link Path} is on the controller, and a path on a host is a string.
 *
 * @param runDirectory the directory in which the run may save downloaded databases
 * @param isHarmlessUpload tests whether an upload can send only the content that the plan names by its checksum
 */
public record ControllerAccessFinder(Path runDirectory, Predicate<Effect.ReadsControllerFile> isHarmlessUpload) {
    public boolean usesController(Action action) {
        return refersToController(action);
    }

    private boolean refersToController(Object value) {
        return switch (value) {
            case BackupStoreFile _ -> true;
            case Action action when action.hasEffect(Effect.UsesControllerCredentials.class) -> true;

            // Only the engine's own upload is known to verify the checksum and to do nothing else with the file.
            case Action action
            when action.hasEffect(Effect.ReadsControllerFile.class) ->
                action instanceof PluginAction
                        || !action.streamEffects(Effect.ReadsControllerFile.class)
                                .allMatch(isHarmlessUpload);
            // The engine reads nothing on the controller for a file that comes from another host.
            case Action action
            when !(action instanceof PluginAction)
                    && action.streamEffects(Effect.ReceivesFile.class)
                            .anyMatch(file -> file.sourceHost().isPresent()) -> false;
            // The run's directory also holds its journal, which a download must not replace.
            case Path path ->
                !(runDirectory.equals(path.getParent()) && path.toString().endsWith(".db"));
            case Optional<?> optional ->
                optional.filter(this::refersToController).isPresent();
            case Collection<?> elements -> elements.stream().anyMatch(this::refersToController);
            case Map<?, ?> map -> refersToController(map.keySet()) || refersToController(map.values());
            case Record record ->
                refersToController(ParameterSchemaFactory.readComponents(record).values());
            case Object _ -> false;
        };
    }
}
