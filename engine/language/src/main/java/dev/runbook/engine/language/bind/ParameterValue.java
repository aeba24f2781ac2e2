package dev.runbook.engine.language.bind;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.language.expression.Template;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A validated parameter, which is either a constant or an expression to evaluate for each host. */
sealed interface ParameterValue {
    /**
     * A step parameter that has the same value on every host. If the value is a Java record, its constructor has
     * already validated it.
     */
    record ConstantParameter(Object value) implements ParameterValue {}

    record ExpressionParameter(Template template, ParameterSchema shape) implements ParameterValue {}

    /** A parameter that names a template file. {@code template} is empty if the path depends on an expression. */
    record TemplateFileParameter(
            ParameterValue path, Optional<Template> template, TemplateFiles files, Set<String> fileReferences)
            implements ParameterValue {}

    /** A list parameter in which at least one item contains an expression. */
    record ListParameter(List<ParameterValue> items) implements ParameterValue {}

    /** A mapping parameter in which at least one value contains an expression. */
    record MapParameter(Map<String, ParameterValue> entries) implements ParameterValue {}

    /** A mapping parameter that combines several mappings. A later mapping overrides the keys of earlier mappings. */
    record MergedMapParameter(List<ParameterValue> mappings) implements ParameterValue {}

    /** The parameter records of an Ansible task, by host. */
    record HostParameters(Map<String, ? extends Record> records) implements ParameterValue {}

    /**
     * The parameters of a task on one host, some of which wait for planned outputs.
     *
     * @param taskVariables the values that the variables in those parameters had when the interpreter reached the task
     */
    record UnfinishedParameters(ParameterValue parameters, Map<String, Object> taskVariables) {}

    /** An optional value that is computed from an expression. */
    record OptionalParameter(ParameterValue value) implements ParameterValue {}

    /** A record parameter in which at least one field contains an expression. */
    record RecordParameter(ParameterSchema.RecordSchema shape, List<ParameterValue> components, SourcePosition position)
            implements ParameterValue {}

    /** Returns the names of the variables that the parameter's expressions refer to. */
    default Set<String> references() {
        return streamReferences().collect(Collectors.toUnmodifiableSet());
    }

    private Stream<String> streamReferences() {
        return switch (this) {
            case ConstantParameter ready -> Stream.empty();
            case ExpressionParameter(var template, var shape) -> template.references().stream();
            case ListParameter(var items) -> items.stream().flatMap(ParameterValue::streamReferences);
            case MapParameter(var entries) -> entries.values().stream().flatMap(ParameterValue::streamReferences);
            case MergedMapParameter(var mappings) -> mappings.stream().flatMap(ParameterValue::streamReferences);
            case TemplateFileParameter file ->
                Stream.concat(file.path().streamReferences(), file.fileReferences().stream());
            case HostParameters _ -> Stream.of("vars.inventory_hostname");
            case OptionalParameter(var value) -> value.streamReferences();
            case RecordParameter(var shape, var components, var position) ->
                components.stream().flatMap(ParameterValue::streamReferences);
        };
    }
}
