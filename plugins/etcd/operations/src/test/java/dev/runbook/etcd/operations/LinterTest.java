package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.lint.Linter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the linter with conditions, limits, effects that are split across steps, and {@code allow} entries. */
class LinterTest {
    private static final String RESTORE = """
        hosts: etcd
        inputs:
          snapshot: {type: path, required: true}
          careful: {type: bool, default: true}
        steps:
          - preflight:
          - snapshot: {if_possible: true}
          - restore: '{{ inputs.snapshot }}'
          - stop-apiserver:
            hosts: kube_control_plane
          - stop-etcd:
          - switch-data:
          - start-etcd:
          - verify:
          - commit:
          - start-apiserver:
            hosts: kube_control_plane
          - verify: {etcd: false, api_server: true}
            hosts: kube_control_plane
        """;

    @TempDir
    private Path directory;

    @BeforeEach
    void writeInventory() throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), """
            all:
              children:
                etcd: {hosts: {cp1: , cp2: , cp3: {spare: true}}}
                kube_control_plane: {hosts: {cp1: , cp2: , cp3: }}
            """);
    }

    @Test
    void acceptsRestoreThatSplitsMembersAcrossSeveralSteps() throws IOException {
        assertThat(lint(RESTORE.replace("  - switch-data:\n", """
              - switch-data:
                hosts: cp1
              - switch-data:
                hosts: cp2:cp3
            """))).isEmpty();
    }

    @Test
    void reportsMemberExcludedByCondition() throws IOException {
        var text = RESTORE.replace("  - switch-data:\n", """
              - switch-data:
                when: inventory_hostname != "cp3"
            """);
        assertThat(lint(text))
                .containsExactly("RB201 the \"switch-data\" step does not run on cp3, where an etcd member is running");
    }

    @Test
    void assumesWhenClauseIsTrueIfItDependsOnStepOutputs() throws IOException {
        assertThat(lint(RESTORE.replace("  - restore: '{{ inputs.snapshot }}'\n", """
              - restore: '{{ inputs.snapshot }}'
                id: restored
            """)
                        .replace("  - switch-data:\n", """
                              - switch-data:
                                when: steps.restored.revision > 0
                            """)))
                .isEmpty();
    }

    @Test
    void usesDefaultInputValuesToEvaluateWhenClause() throws IOException {
        assertThat(lint(RESTORE.replace("  - commit:\n", "  - commit:\n    when: inputs.careful\n")))
                .isEmpty();
        assertThat(lint(RESTORE.replace("  - commit:\n", "  - commit:\n    when: \"not inputs.careful\"\n")))
                .containsExactly(
                        "RB107 start-apiserver runs after the etcd data directories are replaced, but the runbook has"
                                + " no commit step");
    }

    @Test
    void reportsMembersExcludedByRunOnce() throws IOException {
        var text = RESTORE.replace("  - stop-etcd:\n", "  - stop-etcd:\n    run_once: true\n");
        assertThat(lint(text))
                .containsExactly(
                        "RB201 the \"stop-etcd\" step does not run on cp2, cp3, where an etcd member is running");
        Files.delete(directory.resolve("inventory.yml"));
        assertThat(lint(text)).containsExactly("RB201 the \"stop-etcd\" step does not run on the other hosts");
    }

    @Test
    void reportsApiServerRestartedBeforeEtcdDataIsReplaced() throws IOException {
        var text = RESTORE.replace("  - switch-data:\n", """
              - start-apiserver:
                hosts: cp2
              - switch-data:
            """);
        assertThat(lint(text))
                .containsExactly("RB101 switch-data starts while an API server may still be running: cp2");
    }

    @Test
    void detectsApiServerStartedByServiceStep() throws IOException {
        var text = RESTORE.replace("  - switch-data:\n", """
              - service: {name: kube-apiserver, state: started}
                hosts: kube_control_plane
              - switch-data:
            """);
        assertThat(lint(text))
                .containsExactly("RB101 switch-data starts while an API server may still be running: cp1, cp2, cp3");
    }

    @Test
    void checksArgumentsOfRestoreCommand() throws IOException {
        assertThat(lint("""
            hosts: etcd
            steps:
              - command:
                  argv: [etcdutl, snapshot, restore, /tmp/a.db, --data-dir=/var/lib/etcd, --initial-cluster-token, abc]
                  irreversible: true
            """))
                .containsExactly(
                        "RB301 /var/lib/etcd is the live data directory",
                        "RB303 no owner is specified for /var/lib/etcd, but etcd may run as a dedicated user",
                        "RB302 the cluster token is the same in every run");
    }

    @Test
    void appliesStepLevelSuppressionOnlyToItsOwnStep() throws IOException {
        var broken = RESTORE.replace("hosts: etcd\n", "hosts: etcd\nallow: [{rule: RB117, reason: Ours.}]\n")
                .replace("  - snapshot: {if_possible: true}\n", "");
        assertThat(lint(broken)).isEmpty();
        assertThat(runLinter(broken).suppressed()).singleElement().satisfies(suppressed -> {
            assertThat(suppressed.allowance().reason()).isEqualTo("Ours.");
            assertThat(suppressed.problem().code()).isEqualTo("RB117");
        });
        assertThat(lint(broken.replace("allow: [{rule: RB117, reason: Ours.}]\n", "")
                        .replace(
                                "  - stop-etcd:\n", "  - stop-etcd:\n    allow: [{rule: RB117, reason: Not here.}]\n")))
                .containsExactly(
                        "RB401 rule RB117 (no-snapshot) is suppressed here, but no step violates it",
                        "RB117 switch-data runs without an earlier step that saves a snapshot of the cluster");
    }

    @Test
    void reportsUnusedLintSuppressionOnlyIfRuleCanBeEvaluated() throws IOException {
        var text = RESTORE.replace("hosts: etcd\n", "hosts: etcd\nallow: [{rule: even-members, reason: Two it is.}]\n");
        assertThat(lint(text))
                .containsExactly("RB401 rule RB204 (even-members) is suppressed here, but no step violates it");
        Files.delete(directory.resolve("inventory.yml"));
        assertThat(lint(text)).isEmpty();
    }

    /** It is an error if a required step matches no host in the inventory. Other steps may match no hosts. */
    @Test
    void reportsErrorWhenMandatoryStepMatchesNoHosts() throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), """
            etcd: {hosts: {cp1: , cp2: , cp3: }}
            kube_control_plane: {hosts: {}}
            spare: {hosts: {cp1: }}
            """);
        assertThat(lint("""
            hosts: etcd
            inputs:
              pki: {type: bool, default: false}
            steps:
              - snapshot: {to: backup.db}
                when: inventory_hostname == "cp9"
              - fetch: {src: /etc/ca.crt, dest: ca}
                when: inputs.pki
              - fetch: {src: /etc/ca.crt, dest: ca}
                hosts: spare:!cp1
              - verify: {etcd: false, api_server: true}
                hosts: kube_control_plane
              - verify:
                hosts: kube_control_plane
              - verify:
                hosts: spare:!cp1
                allow: [{rule: RB205, reason: the spare hosts are not there yet}]
              - stop-apiserver:
                when: '"kube_control_plane" in group_names'
                allow: [{rule: RB114, reason: needed where there are such hosts}]
            """))
                .containsExactly(
                        "RB205 step \"snapshot\" does not run on any host: its condition is false on cp1, cp2, cp3",
                        "RB205 step \"fetch\" does not run on any host: group spare contains cp1",
                        "RB205 step \"verify\" does not run on any host: group kube_control_plane has no hosts");
    }

    private List<String> lint(String text) throws IOException {
        return runLinter(text).problems().stream()
                .map(problem -> problem.code() + " " + problem.summary())
                .toList();
    }

    private Linter.LintResult runLinter(String text) throws IOException {
        Files.writeString(directory.resolve("runbook.yml"), text);
        var inventory = Path.of("inventory.yml");
        var checked = new RunbookLoader(Catalog.installed())
                .validateRunbook(new RunbookLoadRequest(
                        Path.of("runbook.yml"),
                        Files.exists(directory.resolve(inventory)) ? List.of(inventory) : List.of(),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        new InvocationEnvironment(directory, directory, "me")));
        assertThat(checked.problems()).extracting(Problem::summary).isEmpty();
        return new Linter(Catalog.installed()).lint(checked.loaded().orElseThrow());
    }
}
