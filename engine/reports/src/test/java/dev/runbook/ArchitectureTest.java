package dev.runbook;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.runbook.node.shell.wire.Channel;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the one-way dependencies between packages. The diagram in docs/architecture.md shows the same rules. */
class ArchitectureTest {
    private static final JavaClasses ENGINE = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("dev.runbook");

    /** The packages that each package may depend on, in addition to itself, its subpackages and libraries. */
    private static final Map<String, String[]> ALLOWED_DEPENDENCIES = Map.ofEntries(
            Map.entry("model", new String[] {}),
            Map.entry("json", new String[] {"model"}),
            Map.entry("etcd", new String[] {}),
            Map.entry("cel", new String[] {"model"}),
            Map.entry("store", new String[] {"model"}),
            Map.entry("jca", new String[] {}),
            Map.entry("seal", new String[] {"model", "jca"}),
            Map.entry("needs", new String[] {"model"}),
            Map.entry("backup", new String[] {"model", "json", "store", "seal", "etcd", "node", "needs"}),
            Map.entry("schedule", new String[] {"etcd.objects", "node.shell.script"}),
            Map.entry("yaml", new String[] {"model"}),
            Map.entry("facts", new String[] {"model"}),
            Map.entry("step", new String[] {"model", "facts"}),
            Map.entry("steps", new String[] {"model", "facts", "step", "etcd", "backup", "cel", "needs", "text"}),
            Map.entry("load", new String[] {"model", "yaml", "step", "cel", "seal"}),
            Map.entry("lint", new String[] {"model", "step", "load"}),
            Map.entry("schema", new String[] {"model", "yaml", "step", "load"}),
            Map.entry("node", new String[] {"model", "etcd", "facts", "jca", "cel", "load.ssh", "seal"}),
            Map.entry("survey", new String[] {"model", "facts", "step", "etcd", "node", "needs", "backup"}),
            Map.entry("health", new String[] {"model", "facts", "etcd", "node"}),
            Map.entry("browse", new String[] {"facts", "etcd", "backup", "seal"}),
            Map.entry("undelete", new String[] {"etcd", "browse"}),
            Map.entry("discover", new String[] {"model", "facts", "etcd", "node", "survey"}),
            Map.entry("plan", new String[] {"model", "facts", "step", "load"}),
            Map.entry("kubeadm", new String[] {"model", "facts", "step", "steps.shared", "plan", "etcd", "node"}),
            Map.entry("journal", new String[] {"model", "json"}),
            Map.entry("recorded", new String[] {"model", "facts", "etcd", "json"}),
            Map.entry("text", new String[] {"model", "step", "plan"}),
            Map.entry("saved", new String[] {"model", "facts", "step", "plan", "journal", "recorded", "json"}),
            Map.entry("execute", new String[] {"model", "node", "plan", "journal", "facts"}),
            Map.entry("prove", new String[] {"model", "node", "plan", "journal", "execute", "facts", "step", "steps"}),
            Map.entry("report", new String[] {
                "model", "plan", "journal", "execute", "step", "facts", "lint", "prove", "json", "text", "health"
            }));

    static Iterable<String> packages() {
        return ALLOWED_DEPENDENCIES.keySet().stream().sorted().toList();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void dependsOnlyOnAllowedPackages(String name) {
        var allowed = new java.util.ArrayList<String>();
        allowed.add("dev.runbook." + name + "..");
        for (var other : ALLOWED_DEPENDENCIES.getOrDefault(name, new String[] {})) {
            allowed.add("dev.runbook." + other + "..");
        }
        noClasses()
                .that()
                .resideInAPackage("dev.runbook." + name + "..")
                .should()
                .dependOnClassesThat(com.tngtech.archunit.base.DescribedPredicate.describe(
                        "are ours and not in " + allowed,
                        other -> other.getPackageName().startsWith("dev.runbook")
                                && allowed.stream()
                                        .noneMatch(
                                                pattern -> com.tngtech.archunit.core.domain.PackageMatcher.of(pattern)
                                                        .matches(other.getPackageName()))))
                .allowEmptyShould(true)
                .check(ENGINE);
    }

    @Test
    void everyPackageHasDependencyRules() {
        classes()
                .should()
                .resideInAnyPackage(ALLOWED_DEPENDENCIES.keySet().stream()
                        .map(name -> "dev.runbook." + name + "..")
                        .toArray(String[]::new))
                .check(ENGINE);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.runbook.(*)..").should().beFreeOfCycles().check(ENGINE);
    }

    /** Returns the layering rules within packages: each key must not depend on the packages in its value. */
    static Map<String, List<String>> forbiddenSubpackageDependencies() {
        return Map.of(
                "model", List.of("model.action"),
                "etcd.bbolt", List.of("etcd.store", "etcd.snapshot", "etcd.identity", "etcd.client"),
                "etcd.store", List.of("etcd.snapshot", "etcd.identity", "etcd.client"),
                "etcd.snapshot", List.of("etcd.client", "etcd.config", "etcd.objects"),
                "node.shell.script", List.of("node.shell.wire", "node.shell.result", "node.shell"),
                "node.shell.wire", List.of("node.shell.result", "node.shell"),
                "node.shell.result", List.of("node.shell"),
                "node", List.of("node.shell", "node.ssh", "node.local", "node.sim"),
                "report.line", List.of("report.markdown", "report.junit", "report.sarif", "report.github"));
    }

    @Test
    void subpackagesDependOnlyOnLowerLayers() {
        forbiddenSubpackageDependencies()
                .forEach((subpackage, others) -> noClasses()
                        .that()
                        .resideInAPackage("dev.runbook." + subpackage)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(others.stream()
                                .map(other -> "dev.runbook." + other)
                                .toArray(String[]::new))
                        .check(ENGINE));
    }

    @Test
    void stepTypesDoNotDependOnEachOther() {
        slices().matching("dev.runbook.steps.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(
                        com.tngtech.archunit.base.DescribedPredicate.alwaysTrue(),
                        com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage(
                                "dev.runbook.steps.shared.."))
                .check(ENGINE);
    }

    @Test
    void modelDependsOnlyOnJdk() {
        classes()
                .that()
                .resideInAPackage("dev.runbook.model..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("dev.runbook.model..", "java..", "org.jspecify..")
                .check(ENGINE);
    }

    private static final ArchRule NO_PROCESS_ACCESS = noClasses()
            .should()
            .accessTargetWhere(describe(
                    "prints, exits or reads the environment",
                    access -> (access.getTargetOwner().isEquivalentTo(System.class)
                                    && Set.of("out", "err", "exit", "getenv").contains(access.getName()))
                            || (access.getTargetOwner().isEquivalentTo(Runtime.class)
                                    && Set.of("exit", "halt").contains(access.getName()))));

    @Test
    void engineDoesNotPrintExitOrReadEnvironment() {
        NO_PROCESS_ACCESS.check(ENGINE);
    }

    record StdoutUser(Supplier<?> use) {
        StdoutUser() {
            this(() -> System.out);
        }
    }

    record SystemExitCaller(IntConsumer use) {
        SystemExitCaller() {
            this(System::exit);
        }
    }

    record EnvironmentReader(Supplier<?> use) {
        EnvironmentReader() {
            this(() -> System.getenv());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {StdoutUser.class, SystemExitCaller.class, EnvironmentReader.class})
    void detectsEachKindOfProcessAccess(Class<?> offender) {
        assertThat(NO_PROCESS_ACCESS
                        .evaluate(new ClassFileImporter().importClasses(offender))
                        .hasViolation())
                .isTrue();
    }

    /**
     * Reading from a pipe blocks the carrier thread. There is only one carrier thread per processor, so all other
     * virtual threads could starve.
     */
    @Test
    void virtualThreadsDoNotReadFromProcesses() {
        noClasses()
                .should()
                .callMethodWhere(describe(
                        "starts virtual threads", call -> call.getName().contains("Virtual")))
                // Only classes that both start virtual threads and use a process or channel are prohibited.
                .andShould()
                .dependOnClassesThat()
                .belongToAnyOf(Process.class, Channel.class)
                .check(ENGINE);
    }

    @Test
    void corePackagesDoNotAccessFileSystem() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "dev.runbook.model..",
                        "dev.runbook.yaml..",
                        "dev.runbook.facts..",
                        "dev.runbook.step..",
                        "dev.runbook.steps..",
                        "dev.runbook.plan..",
                        "dev.runbook.execute..",
                        "dev.runbook.report..")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Files.class)
                .check(ENGINE);
    }
}
