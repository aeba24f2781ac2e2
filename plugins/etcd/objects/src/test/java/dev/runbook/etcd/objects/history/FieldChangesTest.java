package dev.runbook.etcd.objects.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class FieldChangesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # before    | after       | current     | reverted    | conflicts
            a=1 b=1 c=1 | b=1 c=1     | b=1 c=2     | a=1 b=1 c=2 | ''
            a=1 b=1 c=1 | a=1 c=1     | d=1 a=1 c=1 | d=1 a=1 b=1 c=1 | ''
            a=1         | a=1 b=1     | a=2 b=1     | a=2         | ''
            a=1         | a=1 b=1     | a=1 b=2     | a=1 b=2     | items.b
            a=1 b=1     | a=2 b=2     | a=3 b=2     | a=3 b=1     | items.a.value
            """)
    void revertsItemsOfNamedListInTheirOrder(
            String before, String after, String current, String reverted, String conflicts) {
        var found = new ArrayList<String>();

        var result = FieldChanges.revert(parse(before), parse(after), parse(current), path -> !found.add(path));

        assertThat(result).isEqualTo(parse(reverted));
        assertThat(String.join(" ", found)).isEqualTo(conflicts);
    }

    /** An item is written as {@code NAME=VALUE/MANAGER}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # before           | after              | current              | overwrite | reverted
            a=1/helm b=1/helm  | a=2/edit b=1/helm  | a=2/edit b=2/ci      | false     | a=1/helm b=2/ci
            a=1/helm b=1/helm  | b=1/helm           | b=1/ci               | false     | a=1/helm b=1/ci
            a=1/helm           | a=1/helm b=1/edit  | a=1/helm b=1/edit    | false     | a=1/helm
            a=1/helm           | a=2/edit           | a=3/edit             | false     | a=3/edit
            a=1/helm           | a=2/helm           | a=3/ci               | true      | a=1/helm
            a=1/helm           | a=2/edit           | a=1/runbook          | false     | a=1/helm
            """)
    void returnsOnlyRevertedFieldsToTheirManagers(
            String before, String after, String current, boolean overwrite, String reverted) {
        var result =
                FieldChanges.revert(parseManaged(before), parseManaged(after), parseManaged(current), _ -> overwrite);

        assertThat(result.path("items")).isEqualTo(parseManaged(reverted).path("items"));
        assertThat(result.at("/metadata/managedFields").values())
                .containsExactlyInAnyOrderElementsOf(
                        parseManaged(reverted).at("/metadata/managedFields").values());
    }

    private static ObjectNode parseManaged(String items) {
        var object = parse(items.replaceAll("/\\w+", ""));
        var entries = new HashMap<String, ObjectNode>();
        for (var item : items.split(" ", -1)) {
            var fields = entries.computeIfAbsent(
                            item.substring(item.indexOf('/') + 1),
                            manager -> object.withArray("/metadata/managedFields")
                                    .addObject()
                                    .put("manager", manager))
                    .withObject("/fieldsV1/f:items")
                    .putObject("k:{\"name\":\"" + item.charAt(0) + "\"}");
            fields.putObject("f:value");
        }
        return object;
    }

    private static ObjectNode parse(String items) {
        var object = JsonNodeFactory.instance.objectNode();
        for (var item : items.split(" ", -1)) {
            object.withArrayProperty("items")
                    .addObject()
                    .put("name", item.substring(0, 1))
                    .put("value", item.substring(2));
        }
        return object;
    }
}
