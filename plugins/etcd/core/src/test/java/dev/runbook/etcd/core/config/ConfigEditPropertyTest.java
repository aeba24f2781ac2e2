package dev.runbook.etcd.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Checks that any value written to a configuration file is read back unchanged and alters nothing else. */
class ConfigEditPropertyTest {
    private static final String ENVIRONMENT = """
        # comment with = and "quotes"
        ETCD_NAME="n1"
          ETCD_DATA_DIR = /var/lib/etcd\\
        /default
        ETCD_OTHER='single' ; not a comment
        ETCD_LAST=x\
        """;

    @Property(tries = 400)
    void readsBackFlagWrittenToManifest(
            @ForAll("values") String value, @ForAll("flags") String flag, @ForAll("manifests") String text)
            throws MemberConfigException {
        StaticPodManifest before = StaticPodManifest.parse(text);
        if (value.isEmpty()
                && before.flag(flag).isEmpty()
                && before.findSetting(flag).isPresent()) {
            // An environment variable cannot be set to an empty value.
            return;
        }
        StaticPodManifest after = before.withFlag(flag, value);

        assertThat(StaticPodManifest.parse(after.text()).findSetting(flag)).contains(value);
        assertSingleEdit(text, after.text());
        assertThat(toLines(withoutFlag(after.flags(), flag))).isEqualTo(toLines(withoutFlag(before.flags(), flag)));
    }

    @Property(tries = 300)
    void readsBackHostPathWrittenToManifest(@ForAll("values") String value) throws MemberConfigException {
        StaticPodManifest after =
                StaticPodManifest.parse(SampleManifests.KUBEADM).withHostPath("etcd-data", "/" + value);

        assertThat(after.hostPaths()).containsEntry("etcd-data", "/" + value);
        assertSingleEdit(SampleManifests.KUBEADM, after.text());
    }

    @Property(tries = 400)
    void readsBackVariableWrittenToEnvironmentFile(@ForAll("values") String value, @ForAll("variables") String name)
            throws MemberConfigException {
        EnvironmentFile after = EnvironmentFile.parse(ENVIRONMENT).withVariable(name, value);

        assertThat(EnvironmentFile.parse(after.text()).values()).containsEntry(name, value);
        assertSingleEdit(ENVIRONMENT, after.text());
    }

    @Property(tries = 400)
    void readsBackFlagWrittenToSystemdDropIn(@ForAll("values") String value, @ForAll("flags") String flag)
            throws MemberConfigException {
        SystemdUnit unit = SystemdUnitParser.parse(
                "[Service]\nExecStart=/usr/bin/etcd --name \"a b\" --data-dir=/d ${X}\nEnvironment=X=--y=1\n");
        SystemdUnit after = SystemdUnitParser.parse(unit.renderDropIn(flag, value, Map.of("X", "--y=1")));

        assertThat(after.resolveFlags(Map.of("X", "--y=1")))
                .containsEntry(flag, value)
                .containsEntry("y", "1");
    }

    @Property(tries = 300)
    void readsBackSettingWrittenToEtcdConfigFile(@ForAll("values") String value, @ForAll("flags") String key)
            throws MemberConfigException {
        String text = "name: 'n1' # mine\ndata-dir: /d\nclient-transport-security:\n  cert-file: /c\n\nend: 1\n";
        EtcdConfigFile after = EtcdConfigFile.parse(text).withFlag(key, value);

        assertThat(EtcdConfigFile.parse(after.text()).flags()).containsEntry(key, value);
        assertSingleEdit(text, after.text());
    }

    @Provide
    Arbitrary<String> values() {
        Arbitrary<String> nasty = Arbitraries.strings()
                .withChars("'\"\\ \t\n\r$%#:;,=[]{}()&*!|>@`~-?.")
                .withChars("ax0é\u0085\u00a0\u2028\ufeff\u0007")
                .ofMaxLength(12);
        Arbitrary<String> any = Arbitraries.strings().ofMaxLength(20);
        Arbitrary<String> words = Arbitraries.of(
                "",
                "true",
                "yes",
                "null",
                "~",
                "1e3",
                "0x1F",
                "- a",
                "a: b",
                "a #b",
                "$(X)",
                "$$(X)",
                "%n",
                "${X}",
                "😀",
                "---",
                "...",
                "'",
                "\"",
                "\\",
                " x ",
                "--name=y",
                "$X");
        return Arbitraries.frequencyOf(Tuple.of(5, nasty), Tuple.of(2, any), Tuple.of(3, words))
                .filter(ConfigEditPropertyTest::canBeWritten);
    }

    @Provide
    Arbitrary<String> flags() {
        return Arbitraries.of("name", "data-dir", "initial-cluster-state", "listen-client-urls");
    }

    @Provide
    Arbitrary<String> variables() {
        return Arbitraries.of("ETCD_NAME", "ETCD_DATA_DIR", "ETCD_OTHER", "ETCD_LAST", "ETCD_NEW");
    }

    @Provide
    Arbitrary<String> manifests() {
        return Arbitraries.of(
                SampleManifests.KUBEADM,
                SampleManifests.HANDWRITTEN,
                SampleManifests.KUBEADM.replace("\n", "\r\n"),
                "# 😀\n" + SampleManifests.KUBEADM);
    }

    private static boolean canBeWritten(String value) {
        return value.indexOf('\0') < 0 && value.codePoints().noneMatch(c -> c >= 0xd800 && c <= 0xdfff);
    }

    private static void assertSingleEdit(String before, String after) {
        int start = 0;
        while (start < Math.min(before.length(), after.length()) && before.charAt(start) == after.charAt(start)) {
            start++;
        }
        int same = 0;
        while (same < Math.min(before.length(), after.length()) - start
                && before.charAt(before.length() - 1 - same) == after.charAt(after.length() - 1 - same)) {
            same++;
        }
        // An edit must not remove more text than one flag value.
        assertThat(before.length() - same - start).isLessThanOrEqualTo(80);
    }

    private static Map<String, String> withoutFlag(Map<String, String> flags, String flag) {
        Map<String, String> rest = new LinkedHashMap<>(flags);
        rest.remove(flag);
        return rest;
    }

    private static List<String> toLines(Map<String, String> flags) {
        return flags.entrySet().stream().map(Object::toString).toList();
    }
}
