package dev.runbook.cli.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import dev.runbook.cli.apply.ApplyCommand;
import dev.runbook.cli.apply.PlanCommand;
import dev.runbook.cli.environment.CommandFactory;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.Completes;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ModifierSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine;

/** Tests that the catalog, the examples and the cluster tests match the shipped runbooks. */
class RunbookCatalogTest {
    private static final Path DIRECTORY = CliRunner.home().resolve("runbooks");
    private static final String PUBLIC_KEY = "age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq";

    static List<String> listShippedRunbooks() throws IOException {
        try (var files = Files.list(DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".yml"))
                    .map(name -> name.replace(".yml", ""))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void listsEveryShippedRunbookExactlyOnce() throws IOException, UsageException {
        assertThat(RunbookCatalog.read(DIRECTORY).entries())
                .extracting(RunbookCatalog.Entry::name)
                .containsExactlyInAnyOrderElementsOf(listShippedRunbooks());
    }

    /** A test with {@link Completes} fails unless it completes the runbooks, so naming a runbook is not enough. */
    @Test
    void fullSuiteCompletesEveryShippedRunbook() throws IOException {
        var completed = ReflectionSupport.streamAllClassesInPackage(
                        "dev.runbook.cli", ModifierSupport::isNotAbstract, name -> name.endsWith("Test"))
                .flatMap(type ->
                        AnnotationSupport.findAnnotatedMethods(type, Completes.class, HierarchyTraversalMode.TOP_DOWN)
                                .stream()
                                .filter(method -> isInFullSuite(type, method)))
                .flatMap(method ->
                        Stream.of(method.getAnnotation(Completes.class).value()))
                .collect(Collectors.toSet());

        assertThat(listShippedRunbooks().stream().filter(name -> !completed.contains(name)))
                .as("runbooks that no test of ./test --all completes; add a stage with @Completes to a life test")
                .isEmpty();
    }

    private static boolean isInFullSuite(Class<?> type, Method method) {
        return method.isAnnotationPresent(Test.class)
                && Stream.<AnnotatedElement>of(type, method)
                        .flatMap(element -> AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream())
                        .noneMatch(tag -> tag.value().equals("thorough"));
    }

    @ParameterizedTest
    @MethodSource("listShippedRunbooks")
    void everyShippedRunbookHasDescriptionAndCompleteExamples(String name) throws IOException {
        var comment = RunbookHeaderComment.parse(Files.readString(DIRECTORY.resolve(name + ".yml")));
        var commands = String.join("\n", comment.examples())
                .replace("\\\n", "")
                .replace("\"$(age-keygen -y backup.key)\"", PUBLIC_KEY)
                .lines()
                .map(line -> line.replaceFirst(" *#.*", "").replaceAll(" +", " "))
                .toList();

        assertThat(comment.paragraphs()).isNotEmpty();
        assertThat(commands).anyMatch(command -> command.startsWith("runbook apply " + name + " -i "));
        commands.stream()
                .filter(command -> command.matches("runbook (apply|plan) .*"))
                .forEach(RunbookCatalogTest::assertLoadsWithAllInputs);
    }

    private static void assertLoadsWithAllInputs(String command) {
        var parsed = new CommandLine(new Main(), new CommandFactory(CliRunner.createEnvironment()))
                .addSubcommand(ApplyCommand.class)
                .addSubcommand(PlanCommand.class)
                .parseArgs(command.substring("runbook ".length()).split(" ", -1))
                .subcommand();
        var request = RunbookTargetOptions.buildRequest(
                CliRunner.createEnvironment(),
                DIRECTORY.resolve(parsed.matchedPositionalValue(0, Path.of("")) + ".yml"),
                List.of(),
                parsed.matchedOptionValue("-e", List.<String>of()));

        var result = new RunbookLoader(Catalog.installed()).validateRunbook(request);

        assertThat(result.problems()).as(command).isEmpty();
        assertThat(result.missingInputs()).as(command).noneMatch(InputDeclaration::mustBeProvided);
    }
}
