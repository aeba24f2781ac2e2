package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.PrivatePathStep;

/**
 * The module {@code tempfile}. A step must know its path before its facts are gathered, so the controller chooses
 * the name.
 */
public final class TempfileModule extends AbstractModule<FileArguments<PrivatePathStep.Parameters>> {
    private static final PrivatePathStep STEP = new PrivatePathStep();

    public TempfileModule() {
        super("tempfile");
    }

    @Override
    public FileArguments<PrivatePathStep.Parameters> read(ModuleContext context) {
        Conversions.resolvePaths(context, "path");
        addTemporaryPath(context.arguments(), context);
        return FileArguments.bind(context, STEP);
    }

    /** The name derives from the random token of the run, so that a resumed run computes the same name. */
    private static void addTemporaryPath(ModuleArguments arguments, ModuleContext context) {
        int number = 1;
        while (!arguments.flags().add("tempfile " + number)) {
            number++;
        }
        var hash = Sha256.hashText(context.run().token() + " " + context.hostName() + " " + number);
        var name = arguments.takeText("prefix", "ansible.") + hash.substring(0, 12) + arguments.takeText("suffix", "");
        if (name.contains("/")) {
            throw new IllegalArgumentException("`prefix` and `suffix` must not contain a slash");
        }
        var variable = context.keywords().environment().getOrDefault("TMPDIR", SecretText.of("/tmp"));
        var directory = arguments.takeText("path", variable.findPlainText().orElse("/tmp"));
        arguments.put("path", directory.replaceFirst("/+$", "") + "/" + name);
    }

    @Override
    public ModuleCall call(FileArguments<PrivatePathStep.Parameters> arguments, ModuleContext context) {
        var request = arguments.request();
        return arguments.toStep(
                STEP, new PathReport(context, request, PathReport.STATUS_FIELDS).with("path", request.path()));
    }

    @Override
    public ModuleCall callInCheckMode(FileArguments<PrivatePathStep.Parameters> arguments, ModuleContext context) {
        return ModuleCall.Skipped.NO_CHECK_MODE;
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .returns("uid gid owner group mode size state", ModuleReference.ON_DEMAND)
                .returns("path", ModuleReference.ALWAYS);
    }
}
