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
import dev.runbook.cli.environment.CommandEnvironment;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Option;

/** Enforces the dependency rules for the CLI packages. */
class CliArchitectureTest {
    private static final String CLI = "dev.runbook.cli";

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(CLI);

    /** The other CLI packages that each CLI package may depend on, in addition to {@code environment}. */
    private static final Map<String, Set<String>> ALLOWED_DEPENDENCIES = Map.ofEntries(
            Map.entry("environment", Set.of()),
            Map.entry("options", Set.of()),
            Map.entry("log", Set.of()),
            Map.entry("terminal", Set.of("options")),
            Map.entry("authoring", Set.of("options", "terminal")),
            Map.entry("catalog", Set.of("options", "terminal")),
            Map.entry("usage", Set.of("options")),
            Map.entry("manual", Set.of("options", "terminal")),
            Map.entry("schedule", Set.of("options", "terminal", "inventory")),
            Map.entry("inventory", Set.of("options", "terminal")),
            Map.entry("snapshot", Set.of("options", "terminal", "inventory")),
            Map.entry("discovery", Set.of("options", "terminal", "inventory", "snapshot")),
            Map.entry("backups", Set.of("options", "terminal", "inventory", "snapshot", "apply")),
            Map.entry("doctor", Set.of("log", "options", "terminal", "inventory", "snapshot", "discovery")),
            Map.entry("history", Set.of("options", "terminal", "inventory", "snapshot")),
            Map.entry("apply", Set.of("options", "terminal", "inventory", "snapshot", "doctor")),
            Map.entry("protect", Set.of("log", "options", "terminal", "inventory", "apply", "backups")),
            Map.entry("runs", Set.of("options", "terminal", "inventory", "apply")),
            Map.entry("prove", Set.of("options", "terminal", "inventory", "apply", "snapshot")),
            Map.entry("demo", Set.of("options", "terminal", "inventory", "apply")));

    static Iterable<String> packages() {
        return ALLOWED_DEPENDENCIES.keySet().stream().sorted().toList();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void restrictsEachCliPackageToAllowedDependencies(String name) {
        var allowed = ALLOWED_DEPENDENCIES.getOrDefault(name, Set.of());
        classes()
                .that()
                .resideInAPackage(CLI + "." + name + "..")
                .should()
                .onlyDependOnClassesThat(describe(
                        "are of " + name + ", of " + allowed + ", or outside the command line",
                        other -> !other.getPackageName().startsWith(CLI)
                                || subpackageOf(other).equals(name)
                                || subpackageOf(other).equals("environment")
                                || allowed.contains(subpackageOf(other))))
                .check(CLASSES);
    }

    @Test
    void requiresDependencyRulesForEveryPackage() {
        assertThat(CLASSES.stream().map(CliArchitectureTest::subpackageOf).filter(subpackage -> !subpackage.isEmpty()))
                .isSubsetOf(ALLOWED_DEPENDENCIES.keySet());
    }

    @Test
    void allowsOnlyEntryPointsInTopLevelPackage() {
        assertThat(CLASSES.stream()
                        .filter(type -> subpackageOf(type).isEmpty() && isHandwritten(type))
                        .map(JavaClass::getSimpleName))
                .containsOnly("Main", "StartupTraining", "package-info");
    }

    @Test
    void forbidsCliFromDependingOnTestClusterModule() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.runbook.fleet..")
                .check(CLASSES);
    }

    /** Commands share a JVM in tests, so they must use their {@link CommandEnvironment}. */
    @Test
    void allowsOnlySetupOfProcessToUseItsState() {
        var processState = Set.of(
                "System.getenv",
                "System.in",
                "System.out",
                "System.err",
                "System.console",
                "System.setOut",
                "System.setErr",
                "System.exit",
                "Clock.systemUTC",
                "Instant.now",
                "ProcessBuilder.<init>",
                "CommandEnvironment.ofProcess");
        var users = CLASSES.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access ->
                        processState.contains(access.getTargetOwner().getSimpleName() + "." + access.getName()))
                .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""));
        assertThat(users.distinct())
                .containsExactlyInAnyOrder(
                        "Main",
                        "StartupTraining",
                        "CommandEnvironment",
                        "LogConfigurator",
                        "LogFileAppender",
                        "PluginOutputRedirect",
                        "TerminalLossGuard",
                        "TerminalSize");
    }

    /** The JVM returns methods in no fixed order, so options on methods would make shell completions unstable. */
    @Test
    void declaresCommandLineOptionsOnlyOnFields() {
        noMethods().should().beAnnotatedWith(Option.class).check(CLASSES);
    }

    @Test
    void forbidsCyclesBetweenPackages() {
        slices().matching(CLI + ".(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    /** Returns false for the model classes that the build generates from the options of each command. */
    private static boolean isHandwritten(JavaClass type) {
        return !type.getName().endsWith("Model");
    }

    /** Returns the CLI subpackage that contains a class, or an empty string for the top-level CLI package. */
    private static String subpackageOf(JavaClass type) {
        var name = type.getPackageName();
        return name.equals(CLI) ? "" : name.substring(CLI.length() + 1).split("\\.", 2)[0];
    }
}
