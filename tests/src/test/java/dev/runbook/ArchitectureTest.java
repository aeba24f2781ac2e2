package dev.runbook;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RevertAction;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the dependency rules between packages, and the boundary between the engine and its plugins. */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("dev.runbook");

    private static final String[] ENGINE = listPackages(
            "api",
            "formats",
            "inventory",
            "language",
            "playbooks",
            "transport",
            "runtime",
            "simulator",
            "reports",
            "runner",
            "testkit");

    /** The engine and the plugins, which other programs embed. */
    private static final JavaClasses LIBRARIES =
            ALL.that(resideOutsideOfPackages(listPackages("cli", "demo", "fleet")));

    private static String[] listPackages(String... modules) {
        return Stream.of(modules).map(module -> "dev.runbook." + module + "..").toArray(String[]::new);
    }

    @Test
    void forbidsPackageCyclesInEveryModule() {
        slices().matching("dev.runbook.(*).(*)..").should().beFreeOfCycles().check(LIBRARIES);
    }

    /**
     * Returns the forbidden dependencies between packages of the same module. Each package is mapped to the packages
     * that it must not use.
     */
    static Map<String, List<String>> forbiddenSubpackageDependencies() {
        var shell = "transport.shell";
        return Map.of(
                "etcd.bbolt", List.of("etcd.store", "etcd.snapshot", "etcd.identity", "etcd.client"),
                "etcd.store", List.of("etcd.snapshot", "etcd.identity", "etcd.client"),
                "etcd.snapshot", List.of("etcd.client", "etcd.config", "etcd.objects"),
                "transport.shell.script", List.of(shell + ".wire", shell + ".result", shell),
                "transport.shell.wire", List.of(shell + ".result", shell),
                "transport.shell.result", List.of(shell),
                "transport", List.of(shell, "transport.ssh", "transport.local"),
                "runtime.plan", List.of("transport", "runtime.journal", "runtime.execute"),
                "reports.json", List.of("reports.markdown", "reports.junit", "reports.sarif", "reports.github"));
    }

    @Test
    void allowsSubpackagesToDependOnlyOnLowerLayers() {
        forbiddenSubpackageDependencies()
                .forEach((subpackage, others) -> noClasses()
                        .that()
                        .resideInAPackage("dev.runbook." + subpackage)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(others.stream()
                                .map(other -> "dev.runbook." + other)
                                .toArray(String[]::new))
                        .check(LIBRARIES));
    }

    /** Safeguards read effects, so that they also apply to the actions of plugins. */
    @Test
    void limitsTheClassesOfTheRuntimeThatNameConcreteActions() {
        var openInterfaces = Set.of(Action.class.getName(), PluginAction.class.getName(), RevertAction.class.getName());
        var names = ALL.that(resideInAPackage("dev.runbook.engine.runtime..")).stream()
                .filter(type -> type.getDirectDependenciesFromSelf().stream()
                        .map(Dependency::getTargetClass)
                        .anyMatch(target -> target.isAssignableTo(Action.class)
                                && target.getPackageName().startsWith("dev.runbook.api")
                                && !openInterfaces.contains(target.getName())))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""));
        assertThat(names.distinct())
                .hasSizeLessThanOrEqualTo(5)
                .containsOnly(
                        "RevertPathAction",
                        "RevertScheduler",
                        "RollbackRestartScheduler",
                        "StepRollbackActions",
                        "WithheldAction");
    }

    @Test
    void forbidsEngineFromDependingOnPluginsOrCommandLine() {
        noClasses()
                .that()
                .resideInAnyPackage(ENGINE)
                .should()
                .dependOnClassesThat(resideInAPackage("dev.runbook..").and(resideOutsideOfPackages(ENGINE)))
                .check(LIBRARIES);
    }

    @Test
    void forbidsEtcdAndKubernetesTypesInEngine() {
        noClasses()
                .that()
                .resideInAnyPackage(ENGINE)
                .should()
                .haveNameMatching("(?i).*(etcd|kube|controlplane|raft|alarm).*")
                .check(LIBRARIES);
    }

    /** The system steps show that the API is sufficient for a plugin. */
    @Test
    void allowsSystemPluginToDependOnlyOnApi() {
        noClasses()
                .that()
                .resideInAPackage("dev.runbook.system..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("dev.runbook..").and(resideOutsideOfPackages(listPackages("api", "system"))))
                .check(LIBRARIES);
    }

    /** A diagnosis is a function of the evidence alone, so that it can be tested without hosts. */
    @Test
    void forbidsDiagnosisFromContactingHostsOrReadingClock() {
        noClasses()
                .that()
                .resideInAPackage("dev.runbook.etcd.doctor.diagnosis")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(Node|NodeSet|EtcdMemberClient|EvidenceCollector|Clock|Files)")
                .check(LIBRARIES);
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
    void forbidsEngineFromPrintingExitingOrReadingEnvironment() {
        NO_PROCESS_ACCESS.check(LIBRARIES);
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
    void forbidsVirtualThreadsFromReadingProcessOutput() {
        noClasses()
                .should()
                .callMethodWhere(describe(
                        "starts virtual threads", call -> call.getName().contains("Virtual")))
                // A class may start virtual threads as long as it does not also use Process or RemoteProcessChannel.
                .andShould()
                .dependOnClassesThat()
                .belongToAnyOf(Process.class, RemoteProcessChannel.class)
                .check(LIBRARIES);
    }

    @Test
    void forbidsFileSystemAccessInCorePackages() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "dev.runbook.api..",
                        "dev.runbook.engine.formats.yaml..",
                        "dev.runbook.etcd.operations..",
                        "dev.runbook.engine.runtime.plan..",
                        "dev.runbook.engine.runtime.execute..",
                        "dev.runbook.engine.controller.reports..",
                        "dev.runbook.etcd.operations.reports..",
                        "dev.runbook.system..")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Files.class)
                .check(LIBRARIES);
    }
}
