package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.system.CopyFileStep;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The module {@code copy}. */
public final class CopyModule extends AbstractModule<FileArguments<CopyFileStep.Parameters>> {
    private static final CopyFileStep STEP = new CopyFileStep();

    public CopyModule() {
        super("copy");
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withContents("content");
    }

    @Override
    public FileArguments<CopyFileStep.Parameters> read(ModuleContext context) {
        ArgumentRules.of(context)
                .checkValidator()
                .requireAny("src (or content) is required", "src", "content")
                .requireAny("dest is required", "dest")
                .forbid("src and content are mutually exclusive", "src", "content");
        Conversions.encodeAsJson(context, "content");
        var arguments = FileArguments.dropIneffective(context.arguments());
        if (arguments.values().containsKey("content")
                && "preserve".equals(arguments.values().get("mode"))) {
            // Ansible preserves the mode of the private temporary file into which it has written the content.
            arguments.put("mode", PathAttributes.PRIVATE_FILE.mode());
        }
        Conversions.resolvePaths(context, "dest");
        FileArguments.resolveRemoteSource(context);
        boolean decrypts = arguments.takeFlag("decrypt", true);
        new Links(context).followDestination();
        FileArguments.check(context, STEP);
        FileArguments.locateSource(context, decrypts);
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<CopyFileStep.Parameters> arguments, ModuleContext context) {
        return arguments.toStepOfAnyUser(
                STEP,
                new Report(
                        context, arguments.request(), arguments.step().content().isPresent()));
    }

    @Override
    public ModuleReference reference() {
        return TransferReport.REFERENCE
                .refuses(
                        "checksum",
                        "every transfer is verified with SHA-256. To check the source, use `stat` and `assert`")
                .limits("decrypt", SharedNotes.DIFFERENT_DECRYPT)
                .differsHarmlessly(
                        "local_follow",
                        "with `remote_src`, `true` fails at a link that does not lead to a regular file",
                        SharedNotes.FAILS_INSTEAD);
    }

    private static final class Report extends TransferReport {
        private final boolean hasContent;

        Report(ModuleContext context, FileRequest request, boolean hasContent) {
            super(
                    context,
                    request,
                    hasContent ? Optional.empty() : request.source().map(TransferReport::toFileName),
                    "checksum diff");
            this.hasContent = hasContent;
        }

        @Override
        public Optional<Set<String>> listFields() {
            var names = new TreeSet<>(super.listFields().orElseThrow());
            names.add("content");
            return Optional.of(names);
        }

        @Override
        public void addFields(Ending ending, Map<Object, Object> result) {
            super.addFields(ending, result);
            if (!ending.hasFailed()) {
                // Ansible removes this argument from its result.
                markUndefined(result, Set.of("content"));
            } else if (context.keywords().registersResult() && context.host().isUpToDate()) {
                explainFailure().ifPresent(message -> result.put("msg", message));
            }
        }

        /**
         * Returns Ansible's message for a path of the wrong type. Playbooks use it to tell that case from other failures.
         */
        private Optional<String> explainFailure() {
            var inspector = createInspector();
            var source = request.source().orElse("");
            if (hasContent && inspector.readProperties().get("state").equals("directory")) {
                return Optional.of("can not use content with a dir as dest");
            }
            if (request.isRemoteSource() && inspector.testSource("[ ! -e \"$1\" ]")) {
                return Optional.of("Source " + source + " not found");
            }
            if (request.isRemoteSource() && inspector.testSource("[ ! -f \"$1\" ] && [ ! -d \"$1\" ]")) {
                return Optional.of("Cannot copy invalid source '" + source + "': not a file");
            }
            return Optional.empty();
        }
    }
}
