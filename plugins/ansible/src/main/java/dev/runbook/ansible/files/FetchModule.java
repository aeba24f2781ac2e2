package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.system.FetchFileStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The module {@code fetch}. The messages are Ansible's, because a playbook may search them. */
public final class FetchModule extends AbstractModule<FetchModule.Arguments> {
    private static final FetchFileStep STEP = new FetchFileStep();
    private static final Script READABLE = new Script(FetchModule.class, "readable");

    /** The arguments, in which the paths are absolute. */
    public record Arguments(FileArguments<FetchFileStep.Parameters> file, boolean failsOnMissing) {}

    public FetchModule() {
        super("fetch", ModuleTrait.WRITES_ON_CONTROLLER);
    }

    @Override
    public Arguments read(ModuleContext context) {
        ArgumentRules.of(context)
                .requireAny("src and dest are required", "src")
                .requireAny("src and dest are required", "dest");
        var arguments = context.arguments();
        var source = arguments.values().get("src");
        if (source instanceof List || source instanceof Map) {
            throw new InvalidArgumentException("Invalid type supplied for source option, it must be a string");
        }
        boolean isFlat = arguments.takeFlag("flat", false);
        if (isFlat && source instanceof String path) {
            Conversions.replaceText(
                    arguments, "dest", dest -> dest.endsWith("/") ? dest + TransferReport.toFileName(path) : dest);
        }
        arguments.put("flat", isFlat).put("force", true).ignore("validate_checksum");
        Conversions.resolvePaths(context, "src");
        Conversions.replaceText(
                arguments,
                "dest",
                path -> path.startsWith("/") || path.startsWith("~")
                        ? path
                        : context.files().playbookDirectory() + "/" + path);
        boolean failsOnMissing = arguments.takeFlag("fail_on_missing", true);
        return new Arguments(FileArguments.bind(context, STEP), failsOnMissing);
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var file = arguments.file();
        var source = file.step().src();
        var user = context.host().findOtherUser();
        // If nothing handles a failure, the step reports it with a hint, and no stage has to end here.
        if (arguments.failsOnMissing() && user.isEmpty() && !context.handlesFailure()) {
            return createStep(file, context);
        }
        var message = switch (inspect(source, user, context)) {
            case "" -> "";
            case "missing" -> "the remote file does not exist, not transferring, ignored";
            case "directory" -> "remote file is a directory, fetch cannot work on directories";
            case "denied" -> "File is not readable: " + source;
            default ->
                throw context.error(
                        "invalid-value",
                        "cannot check whether " + source + " is readable",
                        "check that the user of the task exists");
        };
        if (message.isEmpty()) {
            var error = findDestinationError(file, context);
            return error.isPresent() ? new ModuleCall.Failure(error.get()) : createStep(file, context);
        }
        return arguments.failsOnMissing()
                ? new ModuleCall.Failure(
                        "cannot fetch " + source + ", because it is not a readable file", Map.of("msg", message))
                : new ModuleCall.Passed(Map.of("msg", message));
    }

    @Override
    public ModuleCall callInCheckMode(Arguments arguments, ModuleContext context) {
        return ModuleCall.Skipped.NO_CHECK_MODE;
    }

    private static Optional<String> findDestinationError(
            FileArguments<FetchFileStep.Parameters> file, ModuleContext context) {
        var path = file.request().path();
        if (!file.step().flat()
                || !context.host().isUpToDate()
                || !context.files().isDirectory(path)) {
            return Optional.empty();
        }
        return Optional.of(
                String.valueOf(context.givenArguments().get("dest")).endsWith("/")
                        ? "calculated dest '" + path + "' is an existing directory. Choose another `dest`"
                        : "dest is an existing directory. To fetch the file into it, add a trailing slash");
    }

    /** Runs readable.sh. A forecast, like a simulated host, assumes a readable file. */
    private static String inspect(String path, Optional<String> user, ModuleContext context) {
        // A failed read would be taken for the silence of a simulated host.
        var read = ModuleHost.createScript(
                (user.isPresent() ? "/sbin/runuser -u \"$2\" -- " : "") + "sh -c \"$0\" readable \"$1\" || echo failed",
                READABLE.text(),
                path,
                user.orElse(""));
        return context.host().inspect("the type of the path in `src`", read);
    }

    private static ModuleCall createStep(FileArguments<FetchFileStep.Parameters> file, ModuleContext context) {
        return file.toStep(STEP, new PathReport(context, file.request(), "checksum remote_checksum md5sum") {
            @Override
            String subject() {
                return file.step().src();
            }

            @Override
            void describe(Map<String, String> after, Map<String, Object> fields) {
                fields.put("remote_checksum", fields.getOrDefault("checksum", JinjaValue.None.NONE));
            }

            @Override
            public void addFields(Ending ending, Map<Object, Object> result) {
                addDestination(ending, result);
                super.addFields(ending, result);
            }
        });
    }

    private static void addDestination(StepReport.Ending ending, Map<Object, Object> result) {
        if (!ending.hasFailed() && ending.outputs().get("path") instanceof String path) {
            result.put("dest", path);
        }
    }

    @Override
    public StepReport reportTypedStep(Supplier<RawStepParameter> parameters) {
        return new StepReport() {
            @Override
            public void addFields(Ending ending, Map<Object, Object> result) {
                addDestination(ending, result);
            }
        };
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly("validate_checksum", "every transfer is verified", SharedNotes.FAILS_INSTEAD)
                .warnsIf(
                        _ -> true,
                        "dest",
                        "a new copy is readable only by its owner",
                        "if other users need the copy, set its mode with `file` on localhost")
                .differsHarmlessly("dest", "a rollback does not restore an earlier copy", "Ansible has no rollback")
                .returns("dest", ModuleReference.ALWAYS)
                .returns("checksum remote_checksum md5sum", ModuleReference.ON_DEMAND);
    }
}
