package dev.runbook.engine.jinja;

import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The variables of a YAML file. As in Ansible, a value may be a template, which is evaluated on first use. */
final class Variables {
    private final Map<?, ?> values;

    Variables(Path file) throws IOException {
        var document = YamlDocument.parse(file.toString(), Files.readString(file), YamlDialect.INVENTORY);
        values = (Map<?, ?>) evaluate(document.root().orElseThrow());
    }

    /** Returns the value of a variable, or an {@link Undefined}. */
    Object lookUp(String name) {
        return LazyMap.lookUp(values, name);
    }

    private Object evaluate(YamlValue value) {
        return switch (value) {
            case YamlValue.Scalar scalar ->
                scalar.isTemplate() ? evaluateTemplate(scalar) : YamlScalars.toValue(scalar);
            case YamlValue.Sequence(var _, var items) ->
                items.stream().map(this::evaluate).toList();
            case YamlValue.Mapping(var _, var entries) -> {
                var written = new LinkedHashMap<Object, YamlValue>();
                entries.forEach(entry -> written.put(YamlScalars.toValue(entry.key()), entry.value()));
                yield new LazyMap(written.keySet(), key -> evaluate(Objects.requireNonNull(written.get(key))));
            }
        };
    }

    private Object evaluateTemplate(YamlValue.Scalar template) {
        try {
            return JinjaTemplate.parseVariable(template).evaluate(this::lookUp);
        } catch (JinjaException e) {
            if (e.kind() == JinjaException.Kind.UNDEFINED) {
                return new Undefined(e);
            }
            throw e;
        }
    }
}
