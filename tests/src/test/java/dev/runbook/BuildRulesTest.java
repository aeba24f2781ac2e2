package dev.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the rules of the build that no suite would otherwise notice, in the sources of all modules. */
class BuildRulesTest {
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    private static final Pattern THOROUGH = Pattern.compile("@Tag\\(\"thorough\"\\)");

    /** The parts "ansible", "api-server" and "sweeps" run the classes with the other tags in another mode. */
    private static final Pattern NEEDS_PART = Pattern.compile("@Tag\\(\"(thorough|ansible|api-server|sweep)\"\\)");

    private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest|TestFactory)\\b");
    private static final Pattern SUPERCLASS = Pattern.compile("(?m)^[a-z ]*class \\w+ extends (\\w+)");
    private static final Pattern ABSTRACT = Pattern.compile("(?m)^(public )?abstract class ");

    /** These scripts run in a shell of their own, so they share no variable with the library. */
    private static final Pattern SHELL_PROGRAM = Pattern.compile(
            "/resources/dev/runbook/(ansible|fleet)/|/(host-facts|password|supervisor|each-cluster)\\.sh$");

    private static final Pattern SHELL_FUNCTION = Pattern.compile("(?m)^(\\w+)\\(\\) [{(]( #.*|)\n((?s:.*?))^[})]$");
    private static final String SHELL_GLOBAL = "\\b((?:rb|system|doctor|haproxy|revert|edits|background|compare)_\\w+)";
    private static final String SHELL_LOCALS = "(?m)^ *local( .*)";

    @Test
    void assignsEveryThoroughClassToPart() throws IOException {
        var listed = Files.readAllLines(CliRunner.home().resolve("tests/thorough-parts.txt")).stream()
                .filter(line -> line.startsWith(" "))
                .flatMap(line -> Stream.of(line.strip().split(" +", -1)))
                .filter(word -> !word.startsWith("-"))
                .toList();
        var thorough = findThoroughClasses();

        assertThat(thorough.stream().filter(name -> !listed.contains(name)))
                .as("classes with thorough tests that must be added to tests/thorough-parts.txt")
                .isEmpty();
        assertThat(listed.stream().filter(name -> !thorough.contains(name)))
                .as("classes without thorough tests that must be removed from tests/thorough-parts.txt")
                .isEmpty();
    }

    /** An annotation such as EnabledIf skips a test on some machines, and a skipped test fails the suite. */
    @Test
    void selectsTestsOnlyByTags() throws IOException {
        assertThat(readTestSources().entrySet())
                .filteredOn(source -> source.getValue().contains("import org.junit.jupiter.api." + "condition."))
                .extracting(Map.Entry::getKey)
                .isEmpty();
    }

    @Test
    void namesOnlyTestsOfFullSuiteInTablesOfClaims() throws IOException {
        var sources = readTestSources();
        var names = findNames("`(\\w+#\\w+)`", readTablesOfClaims());

        assertThat(names)
                .isNotEmpty()
                .filteredOn(name -> !isInFullSuite(name, sources))
                .as("tests in docs/maintainers/testing.md that do not exist or have the tag thorough")
                .isEmpty();
    }

    /** The README promises these runs for plain {@code ./test}, which selects tests on clusters by the tag smoke. */
    @Test
    void runsRestoreAndRollbackOnBothKindsOfClusterInDefaultSuite() throws IOException {
        var smokeTests = new TreeSet<String>();
        for (var source : readTestSources().values()) {
            smokeTests.addAll(findNames("@Tag\\(\"smoke\"\\)\n(?:    @.*\n)*    void (\\w+)", source));
        }

        assertThat(smokeTests)
                .contains(
                        "restoresAndRevertsClusterOnOldestEtcdVersion",
                        "rollsBackRestoreWhenMemberFailsToStart",
                        "clientsObserveRestoreIntoNewDirectoryThatIsThenReverted",
                        "rollsBackEveryHostWhenRestoredValueIsWrong");
    }

    @Test
    void listsEveryShippedRunbookInTablesOfClaims() throws IOException {
        var runbooks = CliRunner.home().resolve("runbooks");
        var shipped = new ArrayList<String>();
        for (var directory : List.of(runbooks, runbooks.resolve("examples"))) {
            try (var files = Files.newDirectoryStream(directory, "*.yml")) {
                for (var file : files) {
                    shipped.add(runbooks.relativize(file).toString());
                }
            }
        }

        assertThat(findNames("(?m)^\\| `([\\w/-]+\\.yml)` \\|.*#", readTablesOfClaims()))
                .as("runbooks that have a row with a test in docs/maintainers/testing.md")
                .containsExactlyInAnyOrderElementsOf(shipped);
    }

    /** A test of several packages may be in their parent. The subject of the module "tests" is the whole product. */
    @Test
    void placesEveryTestInPackageOfItsModule() throws IOException {
        var sources = readTestSources();
        var misplaced = new ArrayList<String>();
        sources.forEach((file, source) -> {
            var path = CliRunner.home().relativize(file).toString();
            var parts = path.substring(0, path.lastIndexOf('/')).split("src/test/java/", 2);
            var module = parts[0];
            var directory = parts[1];
            var declaration = "package " + directory.replace('/', '.') + ";";
            if (source.lines().noneMatch(declaration::equals)) {
                misplaced.add(path + " does not declare the package of its directory");
            }
            var subject = path.endsWith("Test.java") ? directory : directory.replaceFirst("/testing$", "");
            if (!module.equals("tests/")
                    && !Files.isDirectory(CliRunner.home().resolve(module + "src/main/java/" + subject))) {
                misplaced.add(path + " is in a package that the main code of its module does not have");
            }
        });

        assertThat(sources).isNotEmpty();
        assertThat(misplaced).isEmpty();
    }

    /** The launcher builds no test jars, so it would fail on such a dependency. */
    @Test
    void declaresTestDependenciesOnlyInProfile() throws IOException {
        for (var module : listModules(CliRunner.home())) {
            var pom = module.resolve("pom.xml");
            assertThat(Files.readString(pom).split("<profiles>", 2)[0])
                    .withFailMessage("%s must declare its test dependencies in the profile \"tests\"", pom)
                    .doesNotContain("<scope>test</scope>");
        }
    }

    /** In a condition, a missing function only counts as false, and ShellCheck takes it for a program. */
    @Test
    void definesEveryShellFunctionThatScriptsCall() throws IOException {
        var code = new StringBuilder();
        for (var script : readSources("src/main/resources", ".sh").values()) {
            code.append(removeShellComments(script));
        }
        var names = findNames("\\b((?:rb|system)_\\w*[a-z0-9])\\b", code);
        var functions = findNames("(\\w+)\\(\\) [{(]", code);
        names.removeAll(findNames("\\$\\{?#?(\\w+)", code));
        names.removeAll(findNames("(\\w+)=", code));

        assertThat(names).contains("rb_refuse").isSubsetOf(functions);
    }

    /** The command local hides the failure of a substitution, and older versions of dash split an unquoted value. */
    @Test
    void declaresShellLocalsWithoutSubstitutionOrSplitting() throws IOException {
        var code = String.join("\n", readSources("src/main/resources", ".sh").values());

        assertThat(findNames("(?m)^ *(local .*(?:\\$\\((?!\\()|`|=\\$(?!\\(\\()).*)", code))
                .isEmpty();
    }

    @Test
    void listsAssignedGlobalsAtTopOfShellFile() throws IOException {
        readShellLibraries().forEach((file, script) -> {
            var list = findNames("(?m)^# Globals:(.*(?:\n#   .*)*)", script);
            var assignments = findNames("((?<![\\w$])\\w+:?=|\\bfor \\w+|\\bread -r [\\w ]+)", keepShellCode(script));

            assertThat(findNames(SHELL_GLOBAL, String.join(" ", list)))
                    .as("the comment \"# Globals:\" in %s", file)
                    .isEqualTo(findNames(SHELL_GLOBAL, String.join(" ", assignments)));
        });
    }

    @Test
    void declaresVariablesAndParametersOfShellFunctions() throws IOException {
        var code = String.join("\n", readShellLibraries().values());
        var functions = SHELL_FUNCTION.matcher(code).results().toList();
        var numbered = Pattern.compile("\\$\\{?[1-9]").asPredicate();
        var problems = new ArrayList<String>();
        for (var function : functions) {
            var body = keepShellCode(function.group(3));
            var locals = findNames(" (\\w+)", String.join("", findNames(SHELL_LOCALS, body)));
            var statements = body.replaceAll(SHELL_LOCALS, "");
            for (var variable : findNames("(?<!\\\\)\\$\\{?#?([a-z]\\w*)", statements)) {
                if (!locals.contains(variable) && !variable.matches(SHELL_GLOBAL)) {
                    problems.add(function.group(1) + " must declare " + variable + " with local");
                }
            }
            var parts = statements.split("\\bset --.*", 2);
            if (numbered.test(parts[0]) && function.group(2).isEmpty()) {
                problems.add(function.group(1) + " must name its parameters");
            }
            if (numbered.test(parts[0]) && parts.length == 2 && numbered.test(parts[1])) {
                problems.add(function.group(1) + " uses numbered parameters both before and after set --");
            }
        }

        assertThat(functions).isNotEmpty();
        assertThat(problems).isEmpty();
    }

    /** These functions share many globals, so only the comment shows the interface. See docs/maintainers/hosts.md. */
    @Test
    void documentsVariablesOfPathFunctionsThatOtherFilesCall() throws IOException {
        var sources = readSources("src/main/resources", ".sh");
        sources.putAll(readSources("src/main/java", ".java"));
        var defined = new TreeSet<String>();
        var documented = new TreeSet<String>();
        var calledFromOtherFiles = new TreeSet<String>();
        sources.forEach((file, source) -> {
            if (!source.contains("rb_")) {
                return;
            }
            var names = findNames("\\b(rb_\\w+)", removeShellComments(source));
            if (file.getFileName().toString().startsWith("path-")) {
                var functions = findNames("(?m)^(\\w+)\\(\\)", source);
                names.removeAll(functions);
                defined.addAll(functions);
                documented.addAll(findNames("# Reads: .+\n(?:#.*\n)*# Sets: .+\n(?:#.*\n)*(\\w+)\\(\\)", source));
            }
            calledFromOtherFiles.addAll(names);
        });
        calledFromOtherFiles.retainAll(defined);

        assertThat(calledFromOtherFiles)
                .contains("rb_touch_path", "rb_find_holding")
                .filteredOn(function -> !documented.contains(function))
                .as("functions in path-*.sh that need the comments \"# Reads:\" and \"# Sets:\"")
                .isEmpty();
    }

    private static String readTablesOfClaims() throws IOException {
        var guide = Files.readString(CliRunner.home().resolve("docs/maintainers/testing.md"));
        int start = guide.indexOf("## Claims and their tests");
        return guide.substring(start, guide.indexOf("\n## ", start));
    }

    /** Returns whether {@code Class#method} is a test without the tag thorough. The class must declare the method. */
    private static boolean isInFullSuite(String name, Map<Path, String> sources) {
        var parts = name.split("#", 2);
        var source = findSource(parts[0], sources);
        var declaration = Pattern.compile("(?m)^    \\S+ " + parts[1] + "\\(").matcher(source);
        if (!declaration.find()) {
            return false;
        }
        int endOfPreviousMethod = Math.max(0, source.lastIndexOf("\n    }\n", declaration.start()));
        var annotations = source.substring(endOfPreviousMethod, declaration.start());
        return TEST.matcher(annotations).find()
                && !THOROUGH.matcher(annotations).find()
                && !isThoroughClass(source, sources);
    }

    private static boolean isThoroughClass(String source, Map<Path, String> sources) {
        if (source.lines().anyMatch(THOROUGH.asMatchPredicate())) {
            return true;
        }
        var superclass = SUPERCLASS.matcher(source);
        return superclass.find() && isThoroughClass(findSource(superclass.group(1), sources), sources);
    }

    /** Returns the source of a test class, or an empty string if no module has the class. */
    private static String findSource(String className, Map<Path, String> sources) {
        for (var source : sources.entrySet()) {
            if (source.getKey().endsWith(className + ".java")) {
                return source.getValue();
            }
        }
        return "";
    }

    private static String removeShellComments(String script) {
        return script.replaceAll("(?m)^\\s*#.*", "");
    }

    /** Removes comments, and the quoted text that holds the programs of awk and of other shells. */
    private static String keepShellCode(String script) {
        return script.replaceAll("(?m)^ *#.*|<<'END'\n(?s:.*?)\nEND$|(?<![\\w\\\\])'[^']*'", "");
    }

    private static Map<Path, String> readShellLibraries() throws IOException {
        var sources = readSources("src/main/resources", ".sh");
        sources.keySet().removeIf(file -> SHELL_PROGRAM.matcher(file.toString()).find());
        return sources;
    }

    private static Set<String> findNames(String regex, CharSequence code) {
        var names = new TreeSet<String>();
        Pattern.compile(regex).matcher(code).results().forEach(match -> names.add(match.group(1)));
        return names;
    }

    private static Map<Path, String> readTestSources() throws IOException {
        return readSources("src/test/java", ".java");
    }

    private static Map<Path, String> readSources(String directory, String suffix) throws IOException {
        var sources = new TreeMap<Path, String>();
        for (var module : listModules(CliRunner.home())) {
            var root = module.resolve(directory);
            if (Files.isDirectory(root)) {
                try (var files = Files.walk(root)) {
                    for (var file : files.filter(path -> path.toString().endsWith(suffix))
                            .toList()) {
                        sources.put(file, Files.readString(file));
                    }
                }
            }
        }
        return sources;
    }

    /** Returns the concrete classes that have the tag on the class or on a method, or inherit it. */
    private static Set<String> findThoroughClasses() throws IOException {
        var sources = readTestSources();
        var tagged = new TreeSet<String>();
        var concrete = new TreeSet<String>();
        for (int known = -1; known != tagged.size(); ) {
            known = tagged.size();
            sources.forEach((file, source) -> {
                if (NEEDS_PART.matcher(source).find()
                        || SUPERCLASS.matcher(source).results().anyMatch(parent -> tagged.contains(parent.group(1)))) {
                    var name = file.getFileName().toString().replace(".java", "");
                    tagged.add(name);
                    if (!ABSTRACT.matcher(source).find()) {
                        concrete.add(name);
                    }
                }
            });
        }
        return concrete;
    }

    private static List<Path> listModules(Path parent) throws IOException {
        var modules = new ArrayList<>(List.of(parent));
        for (var module : MODULE.matcher(Files.readString(parent.resolve("pom.xml")))
                .results()
                .toList()) {
            modules.addAll(listModules(parent.resolve(module.group(1))));
        }
        return modules;
    }
}
