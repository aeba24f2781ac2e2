package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.TemplateStep;
import java.util.Optional;

/** The module {@code template}. */
public final class TemplateModule extends AbstractModule<FileArguments<TemplateStep.Parameters>> {
    private static final TemplateStep STEP = new TemplateStep();

    public TemplateModule() {
        super("template");
    }

    @Override
    public FileArguments<TemplateStep.Parameters> read(ModuleContext context) {
        ArgumentRules.of(context)
                .checkValidator()
                .requireAny("src and dest are required", "src")
                .requireAny("src and dest are required", "dest");
        var arguments = context.arguments();
        var given = context.givenArguments();
        var files = context.files();
        if ("preserve".equals(given.get("mode"))) {
            arguments.put("mode", files.readMode(files.locate("templates", String.valueOf(given.get("src")))));
        }
        FileArguments.dropIneffective(arguments).ignoreIf("output_encoding", "");
        Conversions.resolvePaths(context, "dest");
        var renderer = files.takeRenderer();
        new Links(context).followDestination();
        FileArguments.check(context, STEP);
        arguments
                .take("src")
                .ifPresent(name ->
                        arguments.put("src", renderer.render(Values.toText(name), given.getOrDefault("dest", ""))));
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<TemplateStep.Parameters> arguments, ModuleContext context) {
        var name = arguments.step().src().fileName();
        return arguments.toStepOfAnyUser(
                STEP, new TransferReport(context, arguments.request(), Optional.of(name), "checksum diff"));
    }

    @Override
    public ModuleReference reference() {
        return TransferReport.REFERENCE.limits(
                "output_encoding",
                "only UTF-8, ASCII, ISO 8859 and Windows-125x are accepted, because Python and Java differ in "
                        + "others. A file with a secret must be in UTF-8");
    }
}
