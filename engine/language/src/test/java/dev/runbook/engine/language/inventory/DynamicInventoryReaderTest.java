package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DynamicInventoryReaderTest {
    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();

    @Test
    void readsScriptWithVariableFilesNextToIt() throws IOException {
        writeScript("""
            [ "$1" = --list ] || exit 1
            echo '{"etcd": {"hosts": ["b", "a"], "vars": {"v": "group"}}, "site": {"children": ["etcd", "empty"]},
              "_meta": {"hostvars": {"a": {"list": [1, "no", null, 1e10], "raw": {"__ansible_unsafe": "{{ x }}"}}}}}'
            """);
        write("host_vars/b.yml", "v: file");

        var inventory = load("hosts");

        assertThat(problems).isEmpty();
        assertThat(inventory.hosts()).map(InventoryHost::name).containsExactly("b", "a");
        assertThat(inventory.listHostsInGroup("site")).hasSize(2);
        assertThat(getVariable(inventory, "a", "v").toJavaValue()).isEqualTo("group");
        assertThat(getVariable(inventory, "b", "v").toJavaValue()).isEqualTo("file");
        assertThat(getVariable(inventory, "a", "list").toJavaValue()).isEqualTo(Arrays.asList(1L, "no", null, 1e10));
        assertThat(((YamlValue.Scalar) getVariable(inventory, "a", "raw")).isTemplate())
                .isFalse();
    }

    @Test
    void queriesEachHostIfListHasNoVariables() throws IOException {
        writeScript("""
            if [ "$1" = --list ]; then echo '{"etcd": ["a", "b"]}'; else printf '{"v": "%s"}' "$2"; fi
            """);

        assertThat(getVariable(load("hosts"), "b", "v").toJavaValue()).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            echo zq-42; echo no access >&2; exit 3 | status 3: no access
            echo '{"v": zq-42'                     | not a JSON object
            true                                   | not a JSON object
            echo '{"etcd": {"hosts": "zq-42"}}'    | lists of names
            """)
    void reportsFailedScriptWithoutItsOutput(String script, String cause) throws IOException {
        writeScript(script);

        assertThat(load("hosts").hosts()).isEmpty();
        assertThat(problems).singleElement().asString().contains(cause).doesNotContain("zq-42");
    }

    @Test
    void stopsWaitingForProgramAtTimeout() {
        var program = new InventoryProgram(Path.of("/bin/sleep"), directory, Map.of(), Duration.ofMillis(50));

        assertThatIOException().isThrownBy(() -> program.run(List.of("600"))).withMessageContaining("timed out");
    }

    @Test
    @Tag("slow")
    void letsPluginGroupHostsOfEarlierSource() throws IOException {
        write("hosts.yml", "all: {hosts: {a: {role: etcd, text: '{{ role }}'}, b: {role: web}}, vars: {v: all}}");
        write("group_vars/etcd.yml", "v: file");
        write("group_vars/web.yml", "$ANSIBLE_VAULT;1.1;AES256\n00\n");
        write(
                "groups.yml",
                "{plugin: constructed, keyed_groups: [{key: role, separator: ''}], compose: {upper: role | upper}}");

        var inventory = load("hosts.yml", "groups.yml");

        assertThat(problems).noneMatch(Problem::isError);
        assertThat(inventory.findHost("a").orElseThrow().groups())
                .contains("etcd")
                .doesNotContain("ungrouped");
        assertThat(getVariable(inventory, "a", "v").toJavaValue()).isEqualTo("file");
        assertThat(getVariable(inventory, "a", "upper").toJavaValue()).isEqualTo("ETCD");
        assertThat(((YamlValue.Scalar) getVariable(inventory, "a", "text")).isTemplate())
                .isTrue();
    }

    @Test
    @Tag("slow")
    void reportsPluginThatAnsibleWouldSkip() throws IOException {
        write("cloud.yml", "plugin: no.such.plugin");

        var _ = load("a,", "cloud.yml");

        assertThat(problems).singleElement().asString().contains("inventory-plugin", "no.such.plugin");
    }

    private Inventory load(String... names) {
        var variables = new HashMap<>(System.getenv());
        variables.put("LC_ALL", "C.UTF-8");
        var environment = new InvocationEnvironment(directory, directory, "me").with(variables);
        return new InventoryLoader(environment, SudoPasswordAvailability.LATER, Map.of(), problems::add)
                .load(Arrays.stream(names).map(Path::of).toList());
    }

    private static YamlValue getVariable(Inventory inventory, String host, String name) {
        return Objects.requireNonNull(
                inventory.findHost(host).orElseThrow().vars().get(name));
    }

    /** A process that another test is starting can inherit a file that this JVM writes. Linux then refuses to execute that file. */
    private void writeScript(String body) throws IOException {
        write("source", "#!/bin/sh\n" + body);
        var install = new ProcessBuilder("install", "source", "hosts").directory(directory.toFile());
        assertThat(install.start().onExit().join().exitValue()).isZero();
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(directory.resolve(name).resolveSibling(""));
        Files.writeString(directory.resolve(name), content);
    }
}
