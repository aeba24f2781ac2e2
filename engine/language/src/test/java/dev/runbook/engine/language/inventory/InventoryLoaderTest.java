package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InventoryLoaderTest {
    @TempDir
    Path directory;

    private final List<Problem> problems = new ArrayList<>();

    @Test
    void appliesAnsibleVariablePrecedence() throws IOException {
        write("hosts.yml", """
            all:
              vars: {v: all, a: all}
              hosts: {h1: {v: host, f: host}, h2: }
              children:
                parent:
                  vars: {v: parent, p: parent}
                  children:
                    zeta: {vars: {v: zeta, z: zeta, both: zeta}, hosts: {h1: , h2: }}
                    alpha: {vars: {v: alpha, both: alpha}, hosts: {h1: , h2: }}
                    first: {vars: {both: first, ansible_group_priority: 0}, hosts: {h1: }}
            """);
        write("group_vars/all.yml", "p: group_vars/all\nz: group_vars/all\n");
        write("group_vars/zeta/main.yml", "z: group_vars/zeta\nf: group_vars/zeta\n");
        write("group_vars/zeta/.hidden.yml", "z: hidden\n");
        write("host_vars/h1", "v: host_vars\n");
        var inventory = load("hosts.yml");
        assertThat(problems).isEmpty();
        assertThat(formatVariables(inventory, "h1"))
                .isEqualTo("{v=host_vars, a=all, p=group_vars/all, both=zeta, ansible_group_priority=0,"
                        + " z=group_vars/zeta, f=host}");
        assertThat(formatVariables(inventory, "h2"))
                .isEqualTo("{v=zeta, a=all, p=group_vars/all, both=zeta, z=group_vars/zeta, f=group_vars/zeta}");
    }

    @Test
    void givesLaterInventoryPrecedenceWhenMerging() throws IOException {
        write("one.yml", "etcd: {hosts: {cp2: {x: 1, y: 1}, cp1: }}\n");
        write("two.yml", "etcd: {hosts: {cp3: , cp2: {x: 2}}}\n");
        var inventory = load("one.yml", "two.yml");
        assertThat(inventory.hosts()).extracting(InventoryHost::name).containsExactly("cp2", "cp1", "cp3");
        assertThat(formatVariables(inventory, "cp2")).isEqualTo("{x=2, y=1}");
        assertThat(inventory.listHostsInGroup("all")).hasSize(3);
        assertThat(inventory.groups().get("ungrouped"))
                .isEqualTo(new InventoryGroup("ungrouped", List.of(), Set.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cp[1:3].example  | cp1.example cp2.example cp3.example
        n[08:10]         | n08 n09 n10
        n[1:9:4]         | n1 n5 n9
        r[a:b]n[1:2]     | ran1 ran2 rbn1 rbn2
        plain            | plain
        """)
    void expandsHostRanges(String name, String expected) {
        assertThat(String.join(" ", HostRange.expand(name))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1    | a[0:9999]b[0:9999]       | more than 10000 hosts
        11   | n%1$d-[0:9999]           | limit of 100000 hosts
        3000 | [g%1$d:children];g%2$d   | limit of 100 levels
        3000 | [g%2$d:children];g%1$d   | limit of 100 levels
        """)
    void refusesInventoryBeyondLimit(int count, String lines, String reason) throws IOException {
        write(
                "hosts.ini",
                IntStream.range(0, count)
                                .mapToObj(index ->
                                        lines.formatted(index, index + 1).replace(';', '\n') + "\n")
                                .collect(Collectors.joining())
                        + "[g0]\n[g" + count + "]\n");
        load("hosts.ini");
        assertThat(problems)
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"h_port=1", "_h", "[web]_", "[all:vars]\nv_=1", "[all:vars]\nv=_1", "[all:vars]\nv=abc_"})
    void namesNoBreakSpaceInIniInventory(String text) throws IOException {
        write("hosts.ini", text.replace('_', '\u00a0'));
        load("hosts.ini");
        assertThat(problems)
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("no-break space");
    }

    @Test
    void keepsNoBreakSpaceWithinIniValue() throws IOException {
        write("hosts.ini", "\uFEFFh a='x_y' # _\n[all:vars]\nb=5_km\n".replace('_', '\u00a0'));
        assertThat(formatVariables(load("hosts.ini"), "h")).isEqualTo("{b=5\u00a0km, a=x\u00a0y}");
    }

    /** The expected values are those of Python's literal_eval, with bytes decoded as Ansible decodes them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        b'text'        | text
        B"\\xc3\\xbc" | \u00fc
        u'a' "b"       | ab
        r'a\\n'       | a\\n
        [b'a', 1]      | [a, 1]
        b'a' 'b'       | b'a' 'b'
        f'a'           | f'a'
        """)
    void readsPrefixedStringsInIniInventory(String literal, String expected) throws IOException {
        write("hosts.ini", "h\n[all:vars]\nv=" + literal + "\n");
        assertThat(formatVariables(load("hosts.ini"), "h")).isEqualTo("{v=" + expected + "}");
    }

    /** The expected values match the output of ansible-inventory 2.19. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cp1:2222       | cp1{ansible_port=2222}
        10.0.0.9:2202  | 10.0.0.9{ansible_port=2202}
        [::1]:2201     | ::1{ansible_port=2201}
        fd00::1        | fd00::1{}
        n[1:2]:24      | n1{ansible_port=24} n2{ansible_port=24}
        """)
    void acceptsHostWithPortInEveryInventoryFormat(String entry, String expected) throws IOException {
        write("hosts.yml", "etcd: {hosts: {\"" + entry + "\": }}\n");
        write("hosts.ini", "[etcd]\n" + entry + "\n");
        for (var source : List.of("hosts.yml", "hosts.ini", entry + ",")) {
            var inventory = load(source);
            assertThat(inventory.hosts().stream().map(host -> host.name() + formatVariables(inventory, host.name())))
                    .as(source)
                    .containsExactly(expected.split(" "));
        }
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -J a,b@c:2222                                     | [a:22, b@c:2222] [] []
        -o ProxyJump=me@[fd00::1]:24 -o ControlMaster=no  | [me@fd00::1:24] [-o ControlMaster=no] []
        -o "ProxyCommand=ssh -W %h:%p -q me@bastion"      | [me@bastion:22] [] []
        -oProxyCommand="ssh me@b -p 24 -W [%h]:%p"        | [me@b:24] [] []
        -o ProxyCommand="/usr/bin/ssh -lme b -W %h:%p"    | [me@b:22] [] []
        -J corp@me@b -J c                                 | [corp@me@b:22] [-J c (ssh uses only the first value)] []
        -o ProxyJump=none                                 | [] [] []
        -o ProxyCommand="nc -x p %h %p"                   | [] [] []
        -F cfg -v                                         | [] [-v] []
        -F none -vqC                                      | [] [-v, -q, -C] []
        -b 10.0.0.1 -o BindInterface=eth1                 | [] [] [-b 10.0.0.1, -o BindInterface=eth1]
        root@other                                        | [] [] [root@other]
        """)
    void readsJumpHosts(String line, String expected) {
        var arguments = SshArguments.parse(line);
        var jumps = arguments.jumps().orElse(List.of()).stream()
                .map(jump -> jump.user().map(user -> user + "@").orElse("") + jump.address() + ":"
                        + jump.port().orElse(22))
                .toList();
        var refused = arguments.rejected().stream()
                .map(SshArguments.RejectedArgument::argument)
                .toList();
        assertThat(jumps + " " + arguments.ignored() + " " + refused).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -p 2222                             | port 2222
        -vp2222 -o Port=23                  | port 2222
        -o Port=2222 -p 23                  | port 2222
        -o "Port 2222"                      | port 2222
        -l root -o User=me                  | user root
        -oUser=me                           | user me
        -i ~/a -o IdentityFile="~/my b"     | keys ~/a ~/my b
        -o HostName=%h.example              | name %h.example
        -p 99999                            | refused -p 99999
        -o Port=                            | refused -o Port=
        """)
    void parsesPortUserKeysAndHostName(String line, String expected) {
        var arguments = SshArguments.parse(line);
        var actual = new StringBuilder();
        arguments.port().ifPresent(port -> actual.append(" port ").append(port));
        arguments.user().ifPresent(user -> actual.append(" user ").append(user));
        arguments.hostName().ifPresent(name -> actual.append(" name ").append(name));
        if (!arguments.identities().isEmpty()) {
            actual.append(" keys ").append(String.join(" ", arguments.identities()));
        }
        arguments.rejected().forEach(refused -> actual.append(" refused ").append(refused.argument()));
        assertThat(actual.toString().strip()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        m1.example                   | - m1.example -
        admin@m1.example             | admin m1.example -
        corp@admin@m1                | corp@admin m1 -
        ::1                          | - ::1 -
        [fd00::1]                    | - fd00::1 -
        root@[::1]                   | root ::1 -
        root@::1                     | root ::1 -
        ssh://root@m1:2222           | root m1 2222
        ssh://[::1]:2222             | - ::1 2222
        @m1                          | - @m1 -
        """)
    void parsesDestinationsLikeOpenSsh(String destination, String expected) {
        var read = SshDestination.ofHost(destination);
        assertThat(read.user().orElse("-") + " " + read.address() + " "
                        + read.port().map(String::valueOf).orElse("-"))
                .isEqualTo(expected);
    }

    private Inventory load(String... names) {
        return new InventoryLoader(
                        new InvocationEnvironment(directory, Path.of("/home/me"), "me"),
                        SudoPasswordAvailability.LATER,
                        Map.of(),
                        problems::add)
                .load(List.of(names).stream().map(Path::of).toList());
    }

    private static String formatVariables(Inventory inventory, String host) {
        var actual = new LinkedHashMap<String, String>();
        inventory
                .findHost(host)
                .orElseThrow()
                .vars()
                .forEach((name, value) -> actual.put(name, String.valueOf(value.toJavaValue())));
        return actual.toString();
    }

    private void write(String name, String content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, content);
    }
}
