package dev.runbook;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RevertAction;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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

    private static final String[] ENGINE = listPackages("api", "engine");

    /** The engine and the plugins, which other programs embed. */
    private static final JavaClasses LIBRARIES =
            ALL.that(resideOutsideOfPackages(listPackages("cli", "demo", "fleet")));

    private static final Pattern MAIN_SOURCE = Pattern.compile("(?<module>.*)src/main/java/(?<name>.*)");

    /** Matches a string that is one word, or a word among the alternatives of a regular expression. */
    private static final Pattern NAME_IN_STRING =
            Pattern.compile("(?<=[\"|])[a-z0-9_]+(?=[\"|])|(?<=\\()[a-z0-9_]+(?=\\|)|(?<=\\|)[a-z0-9_]+(?=\\))");

    /** The step types, lookups, facts and keywords that the engine knows, and that have the name of a module. */
    private static final List<String> HOMONYMS_OF_MODULES = List.of(
            // Step types
            "ActionStep.java: assert",
            "ActionStep.java: command",
            "ActionStep.java: debug",
            "FinallyStepValidator.java: command",
            "FinallyStepValidator.java: debug",
            "FinallyStepValidator.java: uri",
            "StepSafeguards.java: command",
            "TypedTask.java: debug",
            // Lookups
            "FirstFoundLookup.java: template",
            "Lookups.java: file",
            "Lookups.java: template",
            // Facts and variables
            "ConnectionVariables.java: user",
            "FactGathering.java: hostname",
            "HostVariables.java: user",
            "InventoryIndex.java: hostname",
            "TaskResults.java: group",
            "TaskScope.java: user",
            // Keywords, arguments and settings
            "ArgumentSpecs.java: raw",
            "PlayReader.java: file",
            "PlayRun.java: gather_facts",
            "PlaybookFiles.java: replace",
            "PlaybookRun.java: user",
            "LoopSyntax.java: pause",
            "TaskLoop.java: pause",
            "TaskScope.java: gather_facts");

    private static final String[] WITHOUT_FILE_ACCESS = {
        "api",
        "engine.formats.yaml",
        "engine.runtime.plan",
        "engine.runtime.execute",
        "engine.controller.reports",
        "system",
        "etcd.backup.steps",
        "etcd.operations",
        "etcd.doctor.reports",
        "etcd.cluster.availability",
        "etcd.cluster.binaries",
        "etcd.cluster.checks",
        "etcd.cluster.components",
        "etcd.cluster.datadir",
        "etcd.cluster.downtime",
        "etcd.cluster.kubeadm",
        "etcd.cluster.lifecycle",
        "etcd.cluster.planning"
    };

    private static String[] listPackages(String... modules) {
        return Stream.of(modules).map(module -> "dev.runbook." + module + "..").toArray(String[]::new);
    }

    /** A method that orders something and looks at cluster IDs may rank clusters, so each is listed with what it does instead. */
    @Test
    void decidesOnlyInOnePlaceWhichClusterIsCurrent() {
        var deciders = new TreeSet<String>();
        for (var type : ALL.that(resideOutsideOfPackages("dev.runbook.etcd.cluster.lineage"))) {
            for (var unit : type.getCodeUnits()) {
                var targets = new HashSet<String>();
                unit.getAccessesFromSelf()
                        .forEach(access -> targets.add(access.getTarget().getName()));
                boolean ranks = !Collections.disjoint(targets, Set.of("max", "min", "sort", "sorted", "groupingBy"));
                if (ranks && !Collections.disjoint(targets, Set.of("clusterId", "sides", "listServing", "timelines"))) {
                    deciders.add(type.getSimpleName() + "." + unit.getName());
                }
            }
        }
        assertThat(deciders)
                .containsExactlyInAnyOrder(
                        // These order revisions, indexes or times within one history.
                        "BackupLosses.assess",
                        "BackupLosses.findRestore",
                        "DataFingerprint.isRestoreAfter",
                        "MemberComparison.compareOnce",
                        "MemberDataFactCollector.read",
                        "RecoverableData.fingerprint",
                        "SnapshotMetadataCollector.collectMetadata",
                        "RecoverablePoints.findPeriod",
                        "LogRetention.findFirstNeededIndex",
                        "VerificationPlanner.computeExpectedStateAfterJoin",
                        "WriteAheadLog.addRecord",
                        "WriteAheadLog.continueWith",
                        // These find the logs that belong to a given snapshot, or to the cluster that CurrentCluster
                        // has named.
                        "ArchivePoints.findContinuedBy",
                        "LiveHistoryReader.<init>",
                        "RecoverablePoints.<init>",
                        "RecoverablePoints.listHistoriesOf",
                        "ReplayBases.select",
                        "ReplayWindowFinder.find",
                        "WalChecks.findLongestLog",
                        // This sorts periods for display, each with the standing that CurrentCluster has given it.
                        "ArchiveReader.findWindows",
                        // These simulate an election.
                        "SimulatedCluster.changeLeader",
                        "SimulatedCluster.formsQuorum",
                        "TemporaryClusterSimulator.findLeader");
    }

    /** Other code asks the module {@code history} what can be recovered, so that each rule exists once. */
    @Test
    void allowsOnlyHistoryToReadSourcesAndToRankPoints() {
        var sources = Set.of(
                "BackupStore.list",
                "BackupStore.listEarlierVersions",
                "BackupStore.listOriginals",
                "BackupStore.delete",
                "ClusterArchive.open",
                "ClusterArchive.download",
                "Timeline.read",
                "RemoteWal.readFrom",
                "RemoteWalFollower.readTo",
                "Reader.readFrom",
                "LogPiece.parse",
                "LogPiece.BY_END",
                "LogPiece.BY_RANGE",
                "BackupName.OLDEST_FIRST",
                "Backup.isNewerThan",
                "RetentionEvaluator.decideRetention",
                "ReplayWindowFinder.find");
        var users = new TreeSet<String>();
        var used = new TreeSet<String>();
        for (var type : ALL) {
            for (var access : type.getAccessesFromSelf()) {
                var target = access.getTargetOwner().getSimpleName() + "." + access.getName();
                if (sources.contains(target) && !type.equals(access.getTargetOwner())) {
                    used.add(target);
                    if (!type.getPackageName().startsWith("dev.runbook.etcd.history.")) {
                        users.add(type.getSimpleName() + " uses " + target);
                    }
                }
            }
        }

        assertThat(used).as("a rule about a renamed method would always pass").containsAll(sources);
        assertThat(users)
                .containsExactlyInAnyOrder(
                        // These are the primitives on which the module builds.
                        "Backup uses BackupName.OLDEST_FIRST",
                        "LogSource uses Reader.readFrom",
                        "ReplayWindowFinder uses Reader.readFrom");
    }

    /** The selection is a function of what the sources hold, so that every command gets the same answer. */
    @Test
    void forbidsSelectionFromContactingStoresOrHostsOrReadingClock() {
        noClasses()
                .that()
                .resideInAPackage("dev.runbook.etcd.history.select")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        ".*\\.(BackupStore|Node|NodeSet|HostConnection|EtcdMemberClient|Clock|InstantSource|Files)")
                .orShould()
                .callMethod(Instant.class, "now")
                .check(LIBRARIES);
    }

    /** Other classes ask {@code RunDecision} which commands a run accepts, so that each answer exists once. */
    @Test
    void allowsOnlyDecisionAndReportsToLookAtPhaseOfRun() {
        noClasses()
                .that()
                .resideOutsideOfPackages(listPackages("engine.controller.reports"))
                .and(not(belongToAnyOf(RunState.class, RunDecision.class)))
                .should()
                .dependOnClassesThat(belongToAnyOf(RunState.RunPhase.class))
                .orShould()
                .accessTargetWhere(describe(
                        "reads the phase",
                        access -> access.getTargetOwner().isEquivalentTo(RunState.class)
                                && access.getName().equals("phase")))
                .check(ALL);
    }

    @Test
    void forbidsPackageCyclesInEveryModule() {
        slices().matching("dev.runbook.(**)").should().beFreeOfCycles().check(ALL);
    }

    @Test
    void namesEveryPackageAfterItsModule() throws IOException {
        var topLevel = new TreeSet<String>();
        for (var file : listSources()) {
            var source = MAIN_SOURCE.matcher(file);
            if (source.matches()) {
                var expected = switch (source.group("module")) {
                    case "" -> "cli/";
                    case "engine/api/" -> "api/";
                    case String module -> module.replaceFirst("^plugins/", "");
                };
                assertThat(source.group("name")).as(file).startsWith("dev/runbook/" + expected);
                topLevel.add(expected.substring(0, expected.indexOf('/')));
            }
        }
        assertThat(topLevel).contains("api", "engine", "etcd", "cli").hasSizeLessThanOrEqualTo(9);
    }

    /** Reads the sources, because class files omit inlined constants, and most tests are not on the class path. */
    @ParameterizedTest
    @ValueSource(strings = {"maintenance", "encryption", "upgrade"})
    void allowsOnlyRegistrationToDependOnCapability(String capability) throws IOException {
        var name = Pattern.compile("etcd[./]operations[./]" + capability + "\\b");
        var references = new ArrayList<String>();
        for (var file : listSources()) {
            if (!name.matcher(file).find()) {
                name.matcher(Files.readString(Repository.ROOT.resolve(file)))
                        .results()
                        .forEach(_ -> references.add(file));
            }
        }
        assertThat(references).singleElement().asString().endsWith("/EtcdPlugin.java");
    }

    /** The schema would silently omit a type of line that {@code LineSchemaTest} does not list. */
    @Test
    void includesEveryJsonLineOfPluginsInSchema() throws IOException {
        var schema = Files.readString(Repository.ROOT.resolve("docs/schema/events.json"));
        assertThat(ALL.get(JsonOutputRecord.PluginJsonOutput.class).getAllSubclasses())
                .filteredOn(JavaClass::isRecord)
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(schema).contains("\"#/$defs/" + JsonLinesWriter.toTypeName(line.reflect()) + "\""));
    }

    /** Returns the Java files and service declarations of all modules, relative to the root of the repository. */
    private static List<String> listSources() throws IOException {
        var sources = new ArrayList<String>();
        Files.walkFileTree(Repository.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean isGenerated = directory.endsWith("target")
                        || Repository.ROOT.relativize(directory).toString().startsWith(".");
                return isGenerated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                var path = Repository.ROOT.relativize(file).toString();
                if (path.endsWith(".java") || path.contains("/META-INF/services/")) {
                    sources.add(path);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return sources;
    }

    /**
     * Returns the forbidden dependencies between packages of the same module. Each package is mapped to the packages
     * that it must not use.
     */
    static Map<String, List<String>> forbiddenSubpackageDependencies() {
        var shell = "engine.transport.shell";
        return Map.of(
                "etcd.core.bbolt",
                        List.of("etcd.core.store", "etcd.core.snapshot", "etcd.core.identity", "etcd.core.client"),
                "etcd.core.store", List.of("etcd.core.snapshot", "etcd.core.identity", "etcd.core.client"),
                "etcd.core.snapshot", List.of("etcd.core.client", "etcd.core.config", "etcd.core.objects"),
                "engine.transport.shell.script", List.of(shell + ".wire", shell + ".result", shell),
                "engine.transport.shell.wire", List.of(shell + ".result", shell),
                "engine.transport.shell.result", List.of(shell),
                "engine.transport", List.of(shell, "engine.transport.ssh", "engine.transport.local"),
                "engine.runtime.plan", List.of("engine.transport", "engine.runtime.journal", "engine.runtime.execute"),
                "engine.controller.reports.json",
                        List.of(
                                "engine.controller.reports.markdown",
                                "engine.controller.reports.junit",
                                "engine.controller.reports.sarif",
                                "engine.controller.reports.github"));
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

    /** A rule about a package that was renamed would always pass. */
    @Test
    void namesOnlyExistingPackagesInRules() {
        var names = new ArrayList<>(List.of(WITHOUT_FILE_ACCESS));
        forbiddenSubpackageDependencies().values().forEach(names::addAll);
        assertThat(names).allMatch(name -> ALL.containPackage("dev.runbook." + name));
    }

    /** Safeguards read effects, so that they also apply to the actions of plugins. The simulator executes actions, and so must name them. */
    @Test
    void limitsTheClassesOfTheRuntimeThatNameConcreteActions() {
        var openInterfaces = Set.of(Action.class.getName(), PluginAction.class.getName(), RevertAction.class.getName());
        var names = ALL
                .that(resideInAPackage("dev.runbook.engine.runtime.."))
                .that(resideOutsideOfPackages("dev.runbook.engine.runtime.simulator.."))
                .stream()
                .filter(type -> type.getDirectDependenciesFromSelf().stream()
                        .map(Dependency::getTargetClass)
                        .anyMatch(target -> target.isAssignableTo(Action.class)
                                && target.getPackageName().startsWith("dev.runbook.api")
                                && !openInterfaces.contains(target.getName())))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""));
        assertThat(names.distinct())
                .hasSizeLessThanOrEqualTo(5)
                .containsOnly(
                        "RevertPathAction", "RevertScheduler", "StepActivity", "StepRollbackActions", "WithheldAction");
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

    /** Only {@code PlayControl} may know a module. The names are searched in the strings of the code that handles tasks. */
    @Test
    void forbidsNamesOfAnsibleModulesInEngine() throws IOException {
        var modules = Catalog.installed().moduleNames();
        assertThat(modules).contains("lineinfile", "stat", "set_fact");
        var found = new TreeSet<String>();
        for (var file : listSources()) {
            if (!file.startsWith("engine/") || !file.contains("/src/main/java/")) {
                continue;
            }
            // Elsewhere, a word such as "user" has another meaning.
            boolean handlesTasks = file.startsWith("engine/interpreter/") || file.startsWith("engine/language/");
            var names = NAME_IN_STRING.matcher(Files.readString(Repository.ROOT.resolve(file)));
            while (names.find()) {
                var name = names.group();
                if (modules.contains(name) && (handlesTasks || name.matches(".*(_|infile).*"))) {
                    found.add(Path.of(file).getFileName() + ": " + name);
                }
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(HOMONYMS_OF_MODULES);
    }

    /** A module needs only the API. The engine adds only Ansible's values and the formats of text. */
    @Test
    void forbidsAnsibleModulesFromDependingOnInterpreter() {
        noClasses()
                .that()
                .resideInAPackage("dev.runbook.ansible..")
                .should()
                .dependOnClassesThat(resideInAPackage("dev.runbook..")
                        .and(resideOutsideOfPackages(
                                listPackages("api", "ansible", "system", "engine.jinja", "engine.formats.text"))))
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
                .resideInAnyPackage(listPackages(WITHOUT_FILE_ACCESS))
                // These classes look at the files that a run has written.
                .and()
                .haveNameNotMatching(".*\\.(DowntimeEstimate|EtcdRevertPlanner|PreviousEtcdVersion|VerifyReplayAction)")
                // These classes keep the records of a snapshot that is on a host.
                .and()
                .haveNameNotMatching(".*\\.(ExamineTemporaryMember|RecordSnapshotOnHost|SnapshotOnHostManager)")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Files.class)
                .check(LIBRARIES);
    }
}
