package dev.runbook.cli;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Option;

/** The packages of the command line: which one may know which, and how large one may be. */
class CliArchitectureTest {
    private static final String CLI = "dev.runbook.cli";
    private static final int MOST_FILES = 30;

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(CLI);

    /** Each package with the others of the command line that it may know. */
    private static final Map<String, Set<String>> MAY_KNOW = Map.ofEntries(
            Map.entry("options", Set.of()),
            Map.entry("terminal", Set.of("options")),
            Map.entry("authoring", Set.of("options", "terminal")),
            Map.entry("manual", Set.of("options", "terminal")),
            Map.entry("schedule", Set.of("options", "terminal")),
            Map.entry("inventory", Set.of("options", "terminal")),
            Map.entry("snapshot", Set.of("options", "terminal", "inventory")),
            Map.entry("discovery", Set.of("options", "terminal", "inventory", "snapshot")),
            Map.entry("backups", Set.of("options", "terminal", "inventory", "snapshot", "apply")),
            Map.entry("browse", Set.of("options", "terminal", "inventory", "snapshot", "apply")),
            Map.entry("apply", Set.of("options", "terminal", "inventory", "snapshot")),
            Map.entry("runs", Set.of("options", "terminal", "inventory", "apply")),
            Map.entry("prove", Set.of("options", "terminal", "inventory", "apply", "snapshot")),
            Map.entry("demo", Set.of("options", "terminal", "inventory", "apply")));

    static Iterable<String> packages() {
        return MAY_KNOW.keySet().stream().sorted().toList();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void knowsOnlyWhatItMay(String name) {
        var allowed = MAY_KNOW.getOrDefault(name, Set.of());
        classes()
                .that()
                .resideInAPackage(CLI + "." + name + "..")
                .should()
                .onlyDependOnClassesThat(describe(
                        "are of " + name + ", of " + allowed + ", or outside the command line",
                        other -> !other.getPackageName().startsWith(CLI)
                                || room(other).equals(name)
                                || allowed.contains(room(other))))
                .check(CLASSES);
    }

    @Test
    void everyPackageIsInTheTable() {
        assertThat(CLASSES.stream().map(CliArchitectureTest::room).filter(room -> !room.isEmpty()))
                .isSubsetOf(MAY_KNOW.keySet());
    }

    @Test
    void onlyEntryPointsAreOutsideThePackages() {
        assertThat(CLASSES.stream()
                        .filter(type -> room(type).isEmpty() && isWritten(type))
                        .map(JavaClass::getSimpleName))
                .containsOnly("Main", "package-info");
    }

    @Test
    void doesNotDependOnTheTestFleet() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.runbook.fleet..")
                .check(CLASSES);
    }

    /** The JVM gives methods in any order, and with it completions would differ from one build to the next. */
    @Test
    void optionsAreFields() {
        noMethods().should().beAnnotatedWith(Option.class).check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(CLI + ".(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packagesStaySmall() {
        var files = CLASSES.stream()
                .filter(CliArchitectureTest::isWritten)
                .collect(Collectors.groupingBy(
                        JavaClass::getPackageName,
                        Collectors.mapping(
                                type -> type.getSource()
                                        .orElseThrow()
                                        .getFileName()
                                        .orElseThrow(),
                                Collectors.toSet())));
        assertThat(files)
                .allSatisfy((name, sources) -> assertThat(sources).as(name).hasSizeLessThanOrEqualTo(MOST_FILES));
    }

    /** Not by the build, which adds the options of each command as code. */
    private static boolean isWritten(JavaClass type) {
        return !type.getName().endsWith("Model");
    }

    /** The package right below the command line's; empty for the command line's own. */
    private static String room(JavaClass type) {
        var name = type.getPackageName();
        return name.equals(CLI) ? "" : name.substring(CLI.length() + 1).split("\\.", 2)[0];
    }
}
