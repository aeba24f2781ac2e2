package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and parses a runbook and the files that it includes. Each file is parsed only once. */
final class RunbookFiles {
    private static final String EXTENSION = ".yml";
    private static final Pattern SHIPPED_NAME = Pattern.compile("[a-z][a-z0-9-]*(/[a-z][a-z0-9-]*)?");

    private final InvocationEnvironment environment;
    private final Consumer<Problem> problems;
    private final Map<String, Optional<Mapping>> parsed = new HashMap<>();
    private final Set<Path> included = new LinkedHashSet<>();

    RunbookFiles(InvocationEnvironment environment, Consumer<Problem> problems) {
        this.environment = environment;
        this.problems = problems;
    }

    /** Returns the absolute paths of the files that were included so far. */
    List<Path> includedFiles() {
        return List.copyOf(included);
    }

    /** Reads the runbook file that is given on the command line. Returns empty after reporting an error. */
    Optional<RunbookFile> readRunbook(Path file) {
        return readRunbookFile(file, List.of(), problems);
    }

    /**
     * Reads an included runbook file. Returns empty after reporting an error.
     *
     * @param reference the name of a shipped runbook, or a path that is relative to the including file
     */
    Optional<RunbookFile> readIncludedFile(Scalar reference, RunbookFile from) {
        var chain = Stream.concat(from.includedBy().stream(), Stream.of(from)).toList();
        return locateIncludedFile(reference, from)
                .flatMap(path -> {
                    included.add(environment.workingDirectory().resolve(path));
                    return readRunbookFile(path, chain, problem -> reportUnreadableFile(problem, reference));
                })
                .filter(file -> checkNoIncludeCycle(file, reference));
    }

    private Optional<Path> locateIncludedFile(Scalar reference, RunbookFile from) {
        var text = reference.text();
        if (text.matches("\\P{Cntrl}+\\.ya?ml")) {
            return Optional.of(Path.of(from.name()).resolveSibling(text));
        }
        var shipped = findShippedRunbook(environment, text);
        if (shipped.isEmpty()) {
            problems.accept(Problem.at(
                    reference.position(),
                    "unknown-runbook",
                    "no runbook named \"" + text + "\" is shipped with this program",
                    SpellingSuggester.buildSuggestionOrFallback(
                            text,
                            listShippedRunbookNames(),
                            "to use your own file, write its path, such as tasks/drain.yml")));
        }
        return shipped;
    }

    static Optional<Path> findShippedRunbook(InvocationEnvironment environment, String name) {
        if (!SHIPPED_NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        return environment
                .shippedRunbooks()
                .map(directory -> directory.resolve(name + EXTENSION))
                .filter(Files::isRegularFile);
    }

    private List<String> listShippedRunbookNames() {
        return environment.shippedRunbooks().map(directory -> directory.toFile().list()).stream()
                .flatMap(Stream::of)
                .filter(file -> file.endsWith(EXTENSION))
                .map(RunbookFiles::stripExtension)
                .sorted()
                .toList();
    }

    private static String stripExtension(String file) {
        return file.replaceFirst("\\.ya?ml$", "");
    }

    private void reportUnreadableFile(Problem problem, Scalar reference) {
        var name = stripExtension(reference.text());
        var hint = !problem.code().equals("file-missing")
                ? problem.next()
                : findShippedRunbook(environment, name).isPresent()
                        ? "to use the runbook that is shipped with this program, write its name without the extension: "
                                + name
                        : "check the include path, which is relative to the directory of the including file";
        problems.accept(Problem.at(reference.position(), problem.code(), problem.summary(), hint));
    }

    private boolean checkNoIncludeCycle(RunbookFile file, Scalar reference) {
        var cycle = file.includedBy().stream()
                .dropWhile(outer -> !outer.realPath().equals(file.realPath()))
                .map(RunbookFile::name)
                .toList();
        if (!cycle.isEmpty()) {
            problems.accept(Problem.at(
                    reference.position(),
                    "include-cycle",
                    "the files include each other in a cycle: " + String.join(" -> ", cycle) + " -> "
                            + cycle.getFirst(),
                    "remove this include, or move the shared steps to a separate file"));
        }
        return cycle.isEmpty();
    }

    private Optional<RunbookFile> readRunbookFile(
            Path file, List<RunbookFile> includedBy, Consumer<Problem> readProblems) {
        var name = file.toString();
        var path = environment.workingDirectory().resolve(file);
        return parsed.computeIfAbsent(name, _ -> parseRunbookFile(path, name, includedBy.isEmpty(), readProblems))
                .map(root -> new RunbookFile(name, findRealPath(path), root, includedBy));
    }

    private static Path findRealPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException noRealPath) {
            // A pipe such as /dev/stdin can be read although it has no real path.
            return path;
        }
    }

    private Optional<Mapping> parseRunbookFile(Path path, String name, boolean isMain, Consumer<Problem> readProblems) {
        var content = TextFile.readSource(path, name, readProblems);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        var document = YamlDocument.parse(name, content.get(), YamlDialect.RUNBOOK);
        if (isMain
                && document.root().orElse(null) instanceof YamlValue.Sequence list
                && list.items().stream().anyMatch(RunbookFiles::isPlay)) {
            var file = YamlDocument.createStringScalar(name, name);
            return Optional.of(new Mapping(
                    file.position(), List.of(new MappingEntry(file.withText(AnsibleContent.PLAYBOOK), file))));
        }
        document.problems().forEach(problems);
        // Without quotes, YAML reads {{ x }} as a mapping, which would cause a second error.
        return document.problems().stream().anyMatch(problem -> problem.code().equals("yaml-key"))
                ? Optional.empty()
                : document.root().flatMap(this::checkStructure);
    }

    private static boolean isPlay(YamlValue item) {
        return item instanceof Mapping play
                && play.keys().stream().anyMatch(key -> key.equals("hosts") || key.endsWith(AnsibleContent.PLAYBOOK));
    }

    private Optional<Mapping> checkStructure(YamlValue root) {
        if (root instanceof Mapping mapping) {
            YamlMappingReader.withoutExpressions(mapping, "a runbook", problems)
                    .rejectUnknownKeys(RunbookKeywords.RUNBOOK_KEYS, AnsibleEquivalents::findPlayHint);
            return Optional.of(mapping);
        }
        var isEmpty = root instanceof Scalar scalar && scalar.isNull();
        problems.accept(Problem.at(
                root.position(),
                "runbook-structure",
                isEmpty ? "the runbook is empty" : "a runbook must be a mapping, not " + root.describe(),
                root instanceof YamlValue.Sequence
                        ? "a playbook needs \"hosts\" in each play. A runbook can use Ansible tasks through a role, with"
                                + " `include_role`"
                        : "start the runbook with the keys \"name\", \"hosts\" and \"steps\""));
        return Optional.empty();
    }
}
