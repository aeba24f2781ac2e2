package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.VariableDeclarations;
import dev.runbook.engine.language.expression.VariableDefinition;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Parses the {@code probes} section of a runbook. */
record ProbesReader(Mapping runbook, StepParameterBinder binder, Consumer<Problem> problems) {
    private static final Map<String, ValueType> FIELDS = Map.of(
            "code",
            ValueType.INT,
            "stdout",
            ValueType.STRING,
            "stdout_lines",
            ValueType.STRING_LIST,
            "stderr",
            ValueType.STRING);

    /** A pseudo step type, so that a probe's fields can be parsed in the same way as step parameters. */
    private static final class ProbeType extends AbstractStepType<ProbeDeclaration.ProbeParameters> {
        ProbeType() {
            super("a probe", ProbeDeclaration.ProbeParameters.class, "Runs a read-only command before planning.");
        }

        @Override
        public StepPlan plan(ProbeDeclaration.ProbeParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.of(List.of(parameters.toCommand()));
        }
    }

    /**
     * Declares an expression variable for each field of each probe result. The values are unknown until the probes have
     * run.
     */
    Map<String, VariableDeclarations.Declaration> declareResultVariables(Optional<ProbeResults> results) {
        var declarations = new HashMap<String, VariableDeclarations.Declaration>();
        for (var entry : listEntries()) {
            FIELDS.forEach((field, valueType) -> {
                var type = new ExpressionType.StaticType(valueType, false);
                var definition = results.map(known -> known.defineResultField(entry.name(), field, type))
                        .orElseGet(() -> createPlaceholderForProbeResult(entry.name(), type));
                declarations.put(
                        "probes." + entry.name() + "." + field, VariableDeclarations.Declaration.of(definition));
            });
        }
        return declarations;
    }

    private static VariableDefinition createPlaceholderForProbeResult(String probe, ExpressionType type) {
        return new VariableDefinition(
                type,
                Set.of(VariableDefinition.UNKNOWN_REFERENCE, "probes." + probe),
                VariableDefinition.ofUnknownValue(type).evaluator());
    }

    /**
     * Parses the runbook's probe declarations and returns the valid ones.
     *
     * @param defaultHosts the runbook's host pattern, or empty if there is none
     */
    List<ProbeDeclaration> read(
            InputExpressionResolver resolver, Optional<HostPattern> defaultHosts, InheritedEnvironment environment) {
        return listEntries().stream()
                .flatMap(entry -> read(entry, resolver, defaultHosts, environment).stream())
                .toList();
    }

    private Optional<ProbeDeclaration> read(
            MappingEntry entry,
            InputExpressionResolver resolver,
            Optional<HostPattern> defaultHosts,
            InheritedEnvironment environment) {
        if (!(entry.value() instanceof Mapping mapping)) {
            problems.accept(Problem.at(
                    entry.value().position(),
                    "wrong-type",
                    "a probe must be a mapping, not " + entry.value().describe(),
                    "use the format NAME: {argv: [COMMAND, ARGUMENT]}"));
            return Optional.empty();
        }
        var keys = new YamlMappingReader(mapping, "a probe", Optional.of(resolver), problems);
        if (!keys.has("hosts") && runbook.findMappingEntry("hosts").isEmpty()) {
            problems.accept(Problem.at(
                    entry.key().position(),
                    "no-hosts",
                    "neither the probe nor the runbook specifies hosts",
                    "add a \"hosts\" key to the runbook"));
        }
        var hosts = keys.has("hosts") ? new HostsFieldParser(resolver, problems).read(keys) : defaultHosts;
        var parameters = new Mapping(
                mapping.position(),
                mapping.entries().stream()
                        .filter(field -> !field.name().equals("hosts"))
                        .toList());
        var call = binder.bindStepInvocation(
                        new ProbeType(),
                        new ProbeType()::declarePreAndPostconditions,
                        new MappingEntry(entry.key(), parameters),
                        resolver.templates(),
                        0)
                .map(bound -> bound.withEnvironment(environment));
        if (call.isPresent() && call.get().references().stream().anyMatch(name -> name.startsWith("probes."))) {
            problems.accept(Problem.at(
                    entry.key().position(),
                    "expression-not-allowed",
                    "a command in the \"probes\" section cannot use the result of another command in that section",
                    "combine the commands in one probe. If the runbook's environment uses a probe, move that"
                            + " variable to a block"));
        }
        return hosts.flatMap(pattern -> call.map(bound -> new ProbeDeclaration(entry.name(), pattern, bound)));
    }

    private List<MappingEntry> listEntries() {
        return new UntypedValueParser(0, problems).listNamedValues(runbook, "probes", "a probe");
    }
}
