package dev.runbook.etcd.cluster.containers;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.etcd.cluster.model.ImageNames;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.List;

/** Renders a component's startup prerequisite as arguments for {@code prerequisites.sh}. */
final class PrerequisiteScriptRenderer {
    private PrerequisiteScriptRenderer() {}

    static List<String> render(StartupRequirement need) {
        return switch (need) {
            case StartupRequirement.RequiredPath at ->
                List.of(
                        switch (at.fileType()) {
                            case FILE -> "file";
                            case PLAIN_FILE -> "regular-file";
                            case FOLDER -> "directory";
                            case FOLDER_OR_NOTHING -> "optional-directory";
                            case FILE_OR_NOTHING -> "optional-file";
                            case SOCKET -> "socket";
                            case CHARACTER_DEVICE -> "character-device";
                            case BLOCK_DEVICE -> "block-device";
                            case PROGRAM -> "executable";
                        },
                        normalizePath(at.path()),
                        // Only a systemd unit has a user, and the unit may add groups.
                        at.user()
                                .map(user -> user + ":" + at.component() + ".service")
                                .orElse(""));
            case StartupRequirement.RequiredImage image ->
                List.of("image", image.name(), ImageNames.toContainerdName(image.name()));
            case StartupRequirement.RequiredUnit unit -> List.of("unit", unit.unit(), String.join("\n", unit.flags()));
            case StartupRequirement.RequiredUnitReload unit -> List.of("loaded-unit", unit.unit(), "");
            case StartupRequirement.RequiredSetting _,
                    StartupRequirement.RequiredKubeletSettings _,
                    StartupRequirement.RequiredTlsFile _,
                    StartupRequirement.RequiredKmsPlugin _,
                    StartupRequirement.RequiredConnection _ ->
                throw new IllegalArgumentException("a host cannot check " + need.describe());
        };
    }
}
