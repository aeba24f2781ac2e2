package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.TaskFailedException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The module {@code include_vars}. */
public final class IncludeVarsModule extends AbstractModule<IncludeVarsModule.Arguments> {
    /** Ansible reads all files of a directory before those of its subdirectories. */
    private static final Comparator<Path> ORDER = Comparator.<Path, String>comparing(
                    file -> String.valueOf(file.getParent()))
            .thenComparing(Path::toString);

    /**
     * The arguments.
     *
     * @param name a file or a directory
     * @param depth the number of levels to read, or 0 for all
     * @param selects tests the name of a file in a directory
     * @param into the name of the one variable that gets all values
     */
    public record Arguments(
            String name,
            List<String> extensions,
            boolean ignoresUnknown,
            int depth,
            Predicate<String> selects,
            Optional<String> into,
            boolean merges) {}

    public IncludeVarsModule() {
        super("include_vars", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.SETS_ANY_VARIABLE);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withText(ModuleSyntax.Text.ARGUMENTS_AND_TEXT);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments().alias("file", ModuleSyntax.FREE_FORM, "dir");
        if (List.of().equals(arguments.values().getOrDefault("file", List.of()))) {
            // A lookup such as first_found has found nothing.
            throw new TaskFailedException(
                    fail("Could not find file on the controller, because the task names no file"));
        }
        return new Arguments(
                arguments.takeText("file").strip(),
                Values.splitList(arguments.take("extensions").orElse("yaml,yml,json")),
                arguments.takeFlag("ignore_unknown_extensions", false),
                Integer.parseInt(arguments.takeText("depth", "0")),
                takeNameFilter(arguments),
                arguments.take("name").map(Object::toString),
                arguments.takeText("hash_behaviour", "replace").equals("merge"));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var path = context.files().locate("vars", arguments.name());
        var selected = new ArrayList<Path>();
        for (var file : listFiles(path, arguments.depth(), context)) {
            var fileName = String.valueOf(file.getFileName());
            int dot = fileName.lastIndexOf('.');
            boolean isKnown = arguments.extensions().contains(dot > 0 ? fileName.substring(dot + 1) : "");
            if (file.equals(path) || (isKnown && arguments.selects().test(fileName))) {
                selected.add(file);
            } else if (!arguments.ignoresUnknown() && arguments.selects().test(fileName)) {
                return fail(
                        "'" + file + "' does not have a valid extension: " + String.join(", ", arguments.extensions()));
            }
        }
        return new ModuleCall.Variables(
                context.files().readVariables(selected, arguments.into(), arguments.merges()),
                Map.of(
                        "ansible_included_var_files",
                        selected.stream().map(Path::toString).toList(),
                        LazyMap.UNAVAILABLE_KEYS,
                        List.of("ansible_facts")),
                ModuleCall.Variables.Origin.FILE);
    }

    private static ModuleCall.Failure fail(String message) {
        return new ModuleCall.Failure(message, Map.of("msg", message, "message", message));
    }

    private static Predicate<String> takeNameFilter(ModuleArguments arguments) {
        var wanted = PythonPattern.forText(arguments.takeText("files_matching", ""), "");
        var written = arguments.take("ignore_files").orElse(List.of());
        var ignored = new ArrayList<PythonPattern>();
        for (var pattern : written instanceof List<?> items
                ? items
                : List.of(Values.toText(written).split("\\s+", -1))) {
            if (!pattern.equals("")) {
                ignored.add(PythonPattern.forText(pattern + "$", ""));
            }
        }
        return name -> wanted.isFoundIn(name) && ignored.stream().noneMatch(pattern -> pattern.isFoundIn(name));
    }

    private static List<Path> listFiles(Path path, int depth, ModuleContext context) {
        try (var paths = Files.walk(path, depth == 0 ? Integer.MAX_VALUE : depth, FileVisitOption.FOLLOW_LINKS)) {
            return paths.filter(Files::isRegularFile).sorted(ORDER).toList();
        } catch (IOException | UncheckedIOException e) {
            throw context.error(
                    "file-unreadable",
                    "cannot list " + path + ": " + e.getMessage(),
                    "check the permissions and the links in the directory");
        }
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "hash_behaviour",
                        "a merged mapping is evaluated at once, so the variables that it uses must be defined",
                        SharedNotes.FAILS_INSTEAD)
                .returns("ansible_included_var_files", ModuleReference.ALWAYS)
                .lacks("ansible_facts", "a variable is evaluated only when a task uses it. Use `name`");
    }
}
