package dev.runbook.etcd.objects.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.core.objects.RegistryKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SelectionTest {
    private static final ApiObject LABELLED =
            new ApiObject((ObjectNode) JsonMapper.shared().readTree("""
                {"metadata": {"labels": {"app": "web", "example.org/tier": "front"}}}
                """));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        app=web                                | true
        app == web                             | true
        app!=web                               | false
        missing!=web                           | true
        missing=                               | false
        app                                    | true
        !app                                   | false
        app in (db, web),example.org/tier      | true
        app notin (db,web)                     | false
        missing notin (db)                     | true
        app=web,example.org/tier=back          | false
        """)
    void evaluatesLabelSelector(String selector, boolean matches) throws UndeleteException {
        assertThat(LabelSelector.parse(selector).matches(LABELLED)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "app=web,", "app in web", "app=(web)", "=web"})
    void rejectsInvalidLabelSelector(String selector) {
        assertThatThrownBy(() -> LabelSelector.parse(selector)).hasMessageContaining("not a valid label requirement");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        Secret,              /registry/secrets/shop/web,             true
        secrets/web,         /registry/secrets/shop/web-login,       false
        */web*,              /registry/secrets/shop/web-login,       true
        secret/a.b,          /registry/secrets/shop/a-b,             false
        ingresses,           /registry/ingress/shop/web,             true
        widgets.example.org, /registry/example.org/widgets/shop/web, true
        """)
    void matchesObjectsByKindAndName(String pattern, String key, boolean matches) {
        assertThat(new ObjectPattern(pattern).matches(RegistryKey.of(key))).isEqualTo(matches);
    }
}
