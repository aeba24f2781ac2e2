package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.OwnWording;
import dev.runbook.engine.jinja.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the variables of a role against its {@code argument_specs}. As in Ansible, this is the role's first task. */
record ArgumentSpecs(TaskScope scope) {

    private static final List<String> MISSING_FIELDS =
            List.of("argument_errors", "argument_spec_data", "validate_args_context");

    ModuleCall check() {
        var defined = scope.listVariableNames();
        var options = Task.asMapping(scope.task().getCall().value(), "options");
        var parameters =
                scope.task().findRole().map(role -> role.parameters().keySet()).orElse(Set.of());
        return Stream.concat(
                        findUnknownNames(options, parameters),
                        findViolations(
                                options,
                                name -> defined.contains(name) || name.startsWith("ansible_")
                                        ? scope.lookUp(name)
                                        : null))
                .reduce((first, second) -> first + "; " + second)
                .map(OwnWording::mark)
                .<ModuleCall>map(text ->
                        new ModuleCall.Failure(text, Map.of("msg", text, LazyMap.UNAVAILABLE_KEYS, MISSING_FIELDS)))
                .orElseGet(ModuleCall.Passed::new);
    }

    private Stream<String> findViolations(Mapping options, Function<String, @Nullable Object> values) {
        return options.entries().stream().flatMap(option -> {
            var spec = Task.asMapping(option.value(), "an option");
            var value = listNames(option)
                    .map(values)
                    .filter(found -> found != null && !(found instanceof JinjaValue.Undefined))
                    .findFirst()
                    .orElse(null);
            boolean isRequired = findText(spec, "required")
                    .flatMap(ModuleArguments::parseBoolean)
                    .orElse(false);
            if (value == null) {
                return isRequired ? Stream.of(option.name() + " is required") : Stream.empty();
            }
            if (value == JinjaValue.None.NONE
                    && !isRequired
                    && Task.find(spec, "default").isEmpty()) {
                return Stream.empty();
            }
            if (findText(spec, "type").equals(Optional.of("list"))
                    && (value instanceof List || value instanceof String)) {
                List<?> items = value instanceof List<?> list ? list : Values.splitList(value);
                return items.stream().flatMap(item -> findViolations(option.name(), item, spec, "elements"));
            }
            return findViolations(option.name(), value, spec, "type");
        });
    }

    private Stream<String> findViolations(String name, Object value, Mapping spec, String typeKey) {
        if (value instanceof JinjaValue.Secret) {
            return Stream.empty();
        }

        var type = findText(spec, typeKey).orElse("raw");
        boolean isConvertible = switch (type) {
            case "bool" -> ModuleArguments.parseBoolean(value).isPresent();
            case "int" -> value instanceof Boolean || value.toString().strip().matches("[-+]?\\d+(\\.0*)?");
            case "float" -> value instanceof Boolean || value.toString().strip().matches("[-+\\d.eE]+");
            case "list" -> !(value instanceof Map) && value != JinjaValue.None.NONE;
            case "dict" -> value instanceof Map || (value instanceof String text && text.matches("(?s)\\{.*|.*=.*"));
            default -> true;
        };
        if (!isConvertible) {
            return Stream.of(name + " must have the type " + type);
        }
        if (value instanceof Map<?, ?> map) {
            return Task.find(spec, "options").stream()
                    .map(options -> Task.asMapping(options, "options"))
                    .flatMap(options -> Stream.concat(
                            Stream.concat(findUnknownNames(options, map.keySet()), findViolations(options, map::get))
                                    .map(violation -> name + "." + violation),
                            findBrokenRules(spec, options, map).map(violation -> "in " + name + ", " + violation)));
        }
        var choices = Task.find(spec, "choices")
                .flatMap(scope::evaluateNow)
                .map(Values::splitList)
                .orElse(List.of());
        return choices.isEmpty() || choices.stream().anyMatch(choice -> isSame(choice, value))
                ? Stream.empty()
                : Stream.of(name + " must be one of " + String.join(", ", choices));
    }

    private Stream<String> listNames(MappingEntry option) {
        return Stream.concat(
                Stream.of(option.name()),
                findList(Task.asMapping(option.value(), "an option"), "aliases").stream()
                        .map(Values::toText));
    }

    private Stream<String> findUnknownNames(Mapping options, Set<?> given) {
        var known = options.entries().stream().flatMap(this::listNames).toList();
        return given.stream()
                .map(Object::toString)
                .filter(name -> !known.contains(name))
                .map(name -> name + " is not an option");
    }

    /** Checks the rules that relate the options of a mapping to each other. A default satisfies a requirement. */
    private Stream<String> findBrokenRules(Mapping spec, Mapping options, Map<?, ?> given) {
        var explicit = new HashMap<String, Object>();
        var values = new HashMap<String, Object>();
        for (var option : options.entries()) {
            listNames(option)
                    .filter(given::containsKey)
                    .forEach(name -> explicit.put(option.name(), LazyMap.lookUp(given, name)));
            Task.find(Task.asMapping(option.value(), "an option"), "default")
                    .flatMap(scope::evaluateNow)
                    .ifPresent(value -> values.put(option.name(), value));
        }
        values.putAll(explicit);
        var broken = new ArrayList<String>();
        for (var rule : findList(spec, "mutually_exclusive")) {
            if (count(rule, explicit) > 1) {
                broken.add(join(rule) + " are mutually exclusive");
            }
        }
        for (var rule : findList(spec, "required_one_of")) {
            if (count(rule, values) == 0) {
                broken.add("one of " + join(rule) + " is required");
            }
        }
        for (var rule : findList(spec, "required_together")) {
            if (count(rule, values) > 0
                    && count(rule, values) < Values.splitList(rule).size()) {
                broken.add(join(rule) + " are required together");
            }
        }
        for (var rule : findList(spec, "required_if")) {
            var parts = Values.toList(rule);
            if (parts.size() < 3) {
                throw JinjaException.invalid("a rule of required_if needs an option, a value and a list of options");
            }
            var value = values.get(Values.toText(parts.get(0)));
            int needed = parts.size() > 3 && Values.isTrue(parts.get(3))
                    ? 1
                    : Values.splitList(parts.get(2)).size();
            if (value != null && isSame(Values.toText(parts.get(1)), value) && count(parts.get(2), values) < needed) {
                broken.add(parts.get(0) + " requires " + join(parts.get(2)));
            }
        }
        values.values().removeIf(JinjaValue.None.NONE::equals);
        if (Task.find(spec, "required_by").flatMap(scope::evaluateNow).orElse(null) instanceof Map<?, ?> rules) {
            rules.forEach((name, required) -> {
                if (values.containsKey(name.toString())
                        && count(required, values) < Values.splitList(required).size()) {
                    broken.add(name + " requires " + join(required));
                }
            });
        }
        return broken.stream();
    }

    private static String join(Object names) {
        return String.join(" and ", Values.splitList(names));
    }

    private static long count(Object names, Map<String, Object> values) {
        return Values.splitList(names).stream().filter(values::containsKey).count();
    }

    private List<Object> findList(Mapping spec, String key) {
        return Task.find(spec, key)
                .flatMap(scope::evaluateNow)
                .map(Values::toList)
                .orElse(List.of());
    }

    /** A choice such as {@code 'yes'} also matches the boolean that YAML makes of the unquoted word. */
    private static boolean isSame(String choice, Object value) {
        return choice.equals(Values.toText(value))
                || ModuleArguments.parseBoolean(choice).filter(value::equals).isPresent();
    }

    private Optional<String> findText(Mapping spec, String key) {
        return Task.find(spec, key).map(scope::evaluateText);
    }
}
