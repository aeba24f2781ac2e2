package dev.runbook.engine.jinja;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.yaml.YamlDocument;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Compares the filters from outside ansible-core with recorded results, because the test suite installs no collection. */
class CollectionPluginsTest {
    private static final Map<String, Object> VARIABLES =
            Map.of("addresses", Values.parseJson("""
    ["10.0.0.5", "10.0.0.5/24", "10.96.0.0/12", "10.0.0.0/31", "10.0.0.255/255.255.255.0", "10.0.0.1/32",
     "FD00:0:0::1", "fd00::/64", "fd00:0:1:2:3:4:5:7/127", "10.0.0.256", "10.0.0.1/33", "cafe", "node1", ""]
    """), "nodes", Values.parseJson("""
    [{"name": "cp2", "id": 9007199254740993, "cpu": 2, "ready": true, "tags": ["a", "b"], "labels": {"k8s.io/z": "1"}},
     {"name": "cp1", "id": 9007199254740992, "cpu": 4, "ready": false, "tags": [], "labels": null}]
    """));

    @ParameterizedTest
    @CsvFileSource(resources = "collection-plugins.txt", delimiterString = " => ", quoteCharacter = '^')
    void hasTheResultOfAnsible(String expression, String expected) {
        var template =
                JinjaTemplate.parseExpression(YamlDocument.createStringScalar("test", expression + " | to_json"));

        assertThat(template.evaluate(name -> Objects.requireNonNull(VARIABLES.get(name))))
                .isEqualTo(expected);
    }
}
