package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.ExtractionOptions;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.UnarchiveStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The module {@code unarchive}. */
public final class UnarchiveModule extends AbstractModule<FileArguments<UnarchiveStep.Parameters>> {
    private static final UnarchiveStep STEP = new UnarchiveStep();
    private static final Script MEMBERS = new Script(UnarchiveModule.class, "members");

    public UnarchiveModule() {
        super("unarchive");
    }

    @Override
    public FileArguments<UnarchiveStep.Parameters> read(ModuleContext context) {
        ArgumentRules.of(context).forbidBoth("include", "exclude");
        var arguments = FileArguments.dropIneffective(context.arguments()).ignore("list_files", "io_buffer_size");
        if (!arguments.takeFlag("copy", true)) {
            arguments.put("remote_src", true);
        }
        Conversions.resolvePaths(context, "dest", "creates");
        FileArguments.resolveRemoteSource(context);
        boolean decrypts = arguments.takeFlag("decrypt", true);
        FileArguments.check(context, STEP);
        FileArguments.locateSource(context, decrypts);
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<UnarchiveStep.Parameters> arguments, ModuleContext context) {
        var destination = arguments.request().path();
        var report = new Report(context, arguments.request()).downloading("src").with("dest", destination);
        if (context.givenArguments().get("dest") instanceof String path && !path.matches("(?s)[/~$].*")) {
            report.with(
                    "warnings",
                    List.of("Relative destination path '" + path + "' was resolved to absolute path '" + destination
                            + "'."));
        }
        return arguments.toStep(STEP, report);
    }

    @Override
    public ModuleCall callInCheckMode(FileArguments<UnarchiveStep.Parameters> arguments, ModuleContext context) {
        // The step finds out only on the host whether it changes anything.
        throw context.unsupportedCheckMode();
    }

    @Override
    public ModuleReference reference() {
        return FileArguments.REFERENCE
                .limits("decrypt", SharedNotes.DIFFERENT_DECRYPT)
                .refusesIf(
                        Tasks.enables("keep_newer").and(Tasks::usesChange),
                        "keep_newer",
                        "a file that is kept counts as a change only if it gets another owner or mode, so no handler or task can depend on that",
                        "set `changed_when: true` if a handler must run in any case")
                .differsHarmlessly("io_buffer_size", "has no effect", SharedNotes.NOT_ON_HOST)
                .returns("dest", ModuleReference.ALWAYS)
                .returns("uid gid owner group mode size state", ModuleReference.ON_DEMAND)
                .returns("files", "on demand, if `src` is a path on the host")
                .lacks("src", SharedNotes.MISSING_SRC)
                .lacks("handler", "names a Python class of Ansible");
    }

    private static final class Report extends PathReport {
        private final boolean listsFiles;

        Report(ModuleContext context, FileRequest request) {
            super(context, request, STATUS_FIELDS + " files");
            listsFiles = Conversions.isSet(context.givenArguments(), "list_files");
            if (listsFiles
                    && !(request.isRemoteSource() && request.source().orElse("").startsWith("/"))) {
                // The host does not keep an archive that the step has transferred.
                observed.remove("files");
            }
        }

        @Override
        Map<String, String> readState() {
            return WRITTEN.readProperties(context.host(), subject(), "", "false");
        }

        @Override
        void describe(Map<String, String> after, Map<String, Object> fields) {
            if (listsFiles && observed.contains("files")) {
                listMembers().ifPresent(names -> fields.put("files", names));
            }
        }

        private Optional<List<String>> listMembers() {
            var archive = request.source().orElseThrow();
            var options = new ExtractionOptions(listGiven("include"), listGiven("exclude"), List.of());
            // The step has checked these options.
            var tar = new ArrayList<>(CommandText.splitCommandLine(String.join(" ", listGiven("extra_opts"))));
            tar.addAll(options.toTarArguments().orElseThrow());
            return MEMBERS.run(
                            context.host(),
                            archive,
                            CommandText.formatCommandLine(tar),
                            CommandText.formatCommandLine(
                                    options.toZipArguments(archive).orElseThrow()))
                    .filter(output -> !output.truncated())
                    .map(output -> output.stdout()
                            .lines()
                            .filter(name -> !name.isEmpty())
                            .toList());
        }

        private List<String> listGiven(String name) {
            return Values.splitList(context.givenArguments().getOrDefault(name, List.of()));
        }
    }
}
