package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the plans of steps whose files are private, contain secrets or form a tree. */
@Tag("slow")
class ConvergedFilesTest extends LocalShellsTestBase {
    private static final String HEADER = "inputs: {token: {type: secret}}\nsteps:\n";
    private static final String COPY =
            "- {name: copy, copy: {dest: DIR/key, content: '{{ inputs.token }}', mode: '0600'}}\n";
    private static final String STEPS = """
        - {name: line, lineinfile: {path: DIR/conf, line: ours}}
        - {name: block, blockinfile: {path: DIR/block, block: '{{ inputs.token }}', mode: '0600'}}
        """ + COPY + """
        - {name: template, template: {src: key.j2, dest: DIR/out, mode: '0600'}}
        - {name: recurse, file: {path: DIR/tree, recurse: true, mode: 'u=rwX,go='}}
        - {name: merge, copy: {src: DIR/source, dest: DIR/out, remote_src: true}}
        """;

    @BeforeEach
    void createConvergedHost() throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {ansible_connection: local}}}");
        extraVariables.add(new RunbookLoadRequest.InputArgument(
                "@" + Files.writeString(directory.resolve("secrets.yml"), "token: tiger-lily"), "-e"));
        runShell("""
            umask 077
            mkdir -p out tree/sub source/sub
            printf 'snapdragon\\nours\\n' >conf
            printf '# BEGIN ANSIBLE MANAGED BLOCK\\ntiger-lily\\n# END ANSIBLE MANAGED BLOCK\\n' >block
            printf tiger-lily >key
            echo '{{ token | upper }}' >key.j2
            echo TIGER-LILY >out/key.j2
            echo a >tree/sub/file
            echo a >'source/sub/a *'
            ln -s ../inventory.yml tree/link
            ln -s none source/link
            cp -a source out
            """);
    }

    @Test
    void plansNothingAndKeepsNoPrivateData() throws Exception {
        try (var plan = prepare(HEADER + STEPS)) {
            assertThat(plan.plan().steps())
                    .allSatisfy(step -> assertThat(step.actionsOn("a")).isEmpty());
            assertThat(plan.plan().toString() + plan.call())
                    .doesNotContain(
                            "snapdragon",
                            "tiger-lily",
                            "TIGER-LILY",
                            Sha256.hashText("tiger-lily"),
                            Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve("conf"))));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        line     ; echo other >conf
        block    ; sed -i s/tiger/water/ block
        block    ; chmod 640 block
        copy     ; echo >>key
        copy     ; mv key real && ln -s real key
        template ; chmod 640 out/key.j2
        recurse  ; chmod 640 tree/sub/file
        merge    ; echo b | tee out/source/sub/*
        merge    ; ln -sfn other out/source/link
        merge    ; mkdir source/.new
        """)
    void findsDrift(String name, String drift) throws Exception {
        runShell(drift);
        var step = STEPS.lines()
                .filter(line -> line.contains("name: " + name))
                .findFirst()
                .orElseThrow();
        try (var plan = prepare(HEADER + step)) {
            assertThat(plan.plan().steps().getFirst().actionsOn("a")).isNotEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "copy: {dest: DIR/key, content: 'other {{ inputs.token }}', mode: '0600'}",
                "command: {argv: [cp, DIR/conf, DIR/key], undo: ['true']}"
            })
    void writesFileAgainThatEarlierStepChanges(String earlier) throws Exception {
        assertThat(apply(HEADER + "- " + earlier + "\n" + COPY).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("key")).hasContent("tiger-lily");
    }

    /** One drifted secret must not make the others look changed (compare databus23/helm-diff#103). */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        true                   ; copy: {dest: DIR/ke, content: '{{ inputs.token }}', mode: '0600'} ; first
        true                   ; copy: {dest: DIR/source/new, content: a}      ; first merge
        ln tree/sub/file alias ; file: {path: DIR/alias, mode: '0644'}         ; first recurse merge
        mv conf c && ln -s c conf ; file: {path: DIR/conf, src: key.j2, state: link} ; first line
        """)
    void plansOnlyStepsThatEarlierChangeMayAffect(String setup, String earlier, String expected) throws Exception {
        runShell(setup);
        try (var plan = prepare(HEADER + "- {name: first, " + earlier + "}\n" + STEPS)) {
            assertThat(plan.plan().steps().stream()
                            .filter(step -> !step.actionsOn("a").isEmpty())
                            .map(step -> step.name()))
                    .containsExactly(expected.split(" "));
        }
    }

    @Test
    void masksSecretsOfOmittedSteps() throws Exception {
        var result = apply(HEADER + STEPS
                + "- command: {argv: [sh, -c, 'cat DIR/out/key.j2 DIR/key >&2; false'], read_only: true}");
        assertThat(result.outcome().toString()).contains(SecretMasker.MASK).doesNotContainIgnoringCase("tiger-lily");
    }

    private void runShell(String script) throws Exception {
        assertThat(new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }
}
