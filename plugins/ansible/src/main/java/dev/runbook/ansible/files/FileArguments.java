package dev.runbook.ansible.files;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.module.TaskFailedException;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.BackupStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The arguments of a module that changes one path.
 *
 * @param step the parameters of its step
 * @param <P> the type of those parameters
 */
public record FileArguments<P extends Record>(P step, FileRequest request) {
    /** The differences from Ansible in the arguments that its file modules share. */
    static final ModuleReference REFERENCE = ModuleReference.EMPTY
            .refuses("attributes attr", SharedNotes.REFUSED_ATTRIBUTES)
            .differsHarmlessly("unsafe_writes", SharedNotes.DIFFERENT_UNSAFE_WRITES, SharedNotes.FAILS_INSTEAD);

    private static final Pattern NON_SYMBOLIC_MODE = Pattern.compile("preserve|(0o)?\\d+");

    /** Removes the arguments of Ansible's file modules that have no effect. */
    static ModuleArguments dropIneffective(ModuleArguments arguments) {
        for (var name : List.of("owner", "group", "mode", "seuser", "serole", "setype", "selevel", "validate")) {
            arguments.ignoreIf(name, "");
        }
        return arguments.ignore("unsafe_writes");
    }

    /** Refuses the arguments that the step does not have, and fails the task for a mode that Ansible rejects too. */
    static void check(ModuleContext context, StepType<?> type) {
        context.requireOnlyArgumentsOf(type.parameters());
        if (!(context.arguments().values().get("mode") instanceof String mode)
                || NON_SYMBOLIC_MODE.matcher(mode).matches()) {
            return;
        }
        for (var clause : mode.split(",", -1)) {
            if (!clause.matches("(a|[ugo]*)([-+=][-+=rwxXstugo]*)?")) {
                throw new TaskFailedException(new ModuleCall.Failure(
                        "the file mode must be three or four octal digits, or symbolic as in u=rw,g=r,o=, not " + mode,
                        Map.of(
                                "msg",
                                "mode must be in octal or symbolic form",
                                "details",
                                "bad symbolic permission for mode: " + clause)));
            }
        }
    }

    /** Replaces {@code src} with the file of the controller that it names, unless the task has {@code remote_src}. */
    static void locateSource(ModuleContext context, boolean decrypts) {
        var arguments = context.arguments();
        var source = arguments.values().get("src");
        if (source == null || Conversions.isSet(arguments.values(), "remote_src")) {
            return;
        }
        var name = Values.toText(source);
        var path = context.files().locate("files", name);
        if (decrypts) {
            context.files().requireUnencrypted(path);
        }
        arguments.put("src", path + (name.endsWith("/") ? "/" : ""));
    }

    static void resolveRemoteSource(ModuleContext context) {
        if (Conversions.isSet(context.arguments().values(), "remote_src")) {
            Conversions.resolvePaths(context, "src");
        }
    }

    static <P extends Record> FileArguments<P> bind(ModuleContext context, StepType<P> type) {
        var request = FileRequest.of(context);
        return new FileArguments<>(context.bind(type.parameters()), request);
    }

    ModuleCall.Step toStep(StepType<P> type, StepReport report) {
        return ModuleCall.step(request.wantsBackup() ? new BackupStep<>(type, Optional.empty()) : type, step)
                .writingTo(request.path())
                .reporting(report);
    }

    /** Returns the call of a step that only changes paths, and so can run for another user than root. */
    ModuleCall.Step toStepOfAnyUser(StepType<P> type, StepReport report) {
        return toStep(type, report).forAnyUserIf(request.supportsOtherUser());
    }
}
