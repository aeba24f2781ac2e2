package dev.runbook.etcd.objects.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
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
