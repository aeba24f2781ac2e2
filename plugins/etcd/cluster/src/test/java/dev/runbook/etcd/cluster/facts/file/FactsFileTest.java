package dev.runbook.etcd.cluster.facts.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.RecordArbitraries;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FactsFileTest {
    private static final Instant RECORDED_AT = Instant.parse("2026-01-02T03:04:05Z");

    @Property(tries = 200)
    void readsBackSameFactsThatWereWritten(@ForAll("hosts") List<HostFacts> hosts) {
        var byName = new LinkedHashMap<String, HostFacts>();
        hosts.forEach(host -> byName.put(host.host(), host));
        var facts = new ClusterFacts(byName, Map.of("etcd", List.copyOf(byName.keySet())));
        var text = FactsFile.write(facts, RECORDED_AT);
        assertThat(FactsFile.read("facts.json", text))
                .isEqualTo(new FactsFile.ParseResult.ParsedFacts(RECORDED_AT, FactsSecretRedactor.maskSecrets(facts)));
        assertThat(FactsFile.write(FactsSecretRedactor.maskSecrets(facts), RECORDED_AT))
                .isEqualTo(text);
    }

    @Provide
    Arbitrary<List<HostFacts>> hosts() {
        return RecordArbitraries.of(HostFacts.class).list().ofMaxSize(3);
    }

    /** Writing and reading a facts file must preserve both the facts and the order of the hosts. */
    @Test
    void recordsFactsUnchangedWhenTheyContainNoSecrets() {
        for (var facts : List.of(SampleFacts.stacked(), SampleFacts.external())) {
            var read = FactsFile.read("facts.json", FactsFile.write(facts, RECORDED_AT));
            assertThat(read).isEqualTo(new FactsFile.ParseResult.ParsedFacts(RECORDED_AT, facts));
            assertThat(((FactsFile.ParseResult.ParsedFacts) read)
                            .facts()
                            .hosts()
                            .keySet())
                    .containsExactlyElementsOf(facts.hosts().keySet());
        }
    }

    /** The sample facts contain the secret in every location where secrets usually appear. */
    @Property(tries = 100)
    void neverWritesSecretsToFactsFile(@ForAll("secrets") String secret) {
        assertThat(FactsFile.write(SampleFactsWithSecrets.stacked(secret), RECORDED_AT))
                .doesNotContain(secret);
        assertThat(FactsFile.write(SampleFactsWithSecrets.external(secret), RECORDED_AT))
                .doesNotContain(secret);
    }

    @Provide
    Arbitrary<String> secrets() {
        return Arbitraries.strings()
                .withCharRange('a', 'z')
                .withCharRange('A', 'Z')
                .withCharRange('0', '9')
                .withChars("/+.!$")
                .ofMinLength(16)
                .ofMaxLength(24)
                .map(text -> "S" + text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {                              | is not a valid facts file: Unexpected end-of-input
        []                             | is not a valid facts file
        {"type": "facts"}              | has format version none, but this version of runbook supports only version 2
        {"type": "plan", "version": 1} | is not a facts file: its type is plan
        {"type": "facts", "version": 1}| has format version 1, but this version of runbook supports only version 2
        {"type": "facts", "version": 2}| is not a valid facts file: Null value for creator property 'recordedAt' (line 1
        {"type": "facts", "version": 2, "recordedAt": "now"} | is not a valid facts file: Cannot deserialize
        {"type": "facts", "version": 2, "recordedAt": "2026-01-02T03:04:05Z", "groups": {}, "hosts": [], "hots": []} | is not a valid facts file: Unrecognized property "hots" (at ["hots"])
        """)
    void reportsWhyFileIsInvalid(String text, String expected) {
        assertThat(FactsFile.read("f.json", text))
                .isInstanceOfSatisfying(FactsFile.ParseResult.ParseFailure.class, bad -> {
                    assertThat(bad.problem().summary()).startsWith("f.json ").contains(expected);
                    assertThat(bad.problem().next()).contains("runbook facts -i INVENTORY -o f.json");
                });
    }
}
