package dev.runbook.language.expression;

import dev.cel.common.values.NullValue;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Secrets;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.formats.jinja.JinjaException;
import dev.runbook.formats.jinja.JinjaTemplate;
import dev.runbook.formats.jinja.JinjaValue;
import dev.runbook.formats.jinja.LazyMap;
import dev.runbook.formats.yaml.YamlValue;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import dev.runbook.inventory.HostVariables;
import dev.runbook.inventory.SecretResolver;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives Jinja, in template files and in inventory variables, the variables of one step. */
public record JinjaContext(VariableDeclarations declarations) {
    private static final Pattern WORD = Pattern.compile("\\w+");

    /** Renders a template file for one host. Throws {@link JinjaException}. */
    public SecretText render(JinjaTemplate template, ExpressionScope scope, SourcePosition usage) {
        return template.render(createVariables(scope, usage)::lookUp);
    }

    HostVariables createVariables(ExpressionScope scope, SourcePosition usage) {
        return new HostVariables(declarations.inventory(), scope.host(), name -> findOverride(name, scope, usage));
    }

    /** Returns the declarations that a name in Jinja may refer to, by descending precedence. */
    private List<String> listDeclaredNames(String name) {
        return Stream.of(name.equals("item") ? name : "", "vars." + name, "inputs." + name)
                .filter(declarations.values()::containsKey)
                .toList();
    }

    private Optional<Object> findOverride(String name, ExpressionScope scope, SourcePosition usage) {
        return listDeclaredNames(name).stream()
                .findFirst()
                .flatMap(declared -> switch (declarations.definitionOf(declared).evaluate(scope, usage)) {
                    case EvaluationResult.EvaluatedValue(var value) -> Optional.of(toJinjaValue(value, scope, usage));
                    case EvaluationResult.MissingValue() ->
                        declared.startsWith("inputs.") ? Optional.empty() : Optional.of(JinjaValue.None.NONE);
                    case EvaluationResult.EvaluationFailure(var problem) -> throw toException(problem);
                });
    }

    private Object toJinjaValue(Object value, ExpressionScope scope, SourcePosition usage) {
        return switch (value) {
            case String _, Long _, Double _, Boolean _ -> value;
            case NullValue _, com.google.protobuf.NullValue _ -> JinjaValue.None.NONE;
            case List<?> list ->
                list.stream().map(item -> toJinjaValue(item, scope, usage)).toList();
            case Map<?, ?> map -> LazyMap.transform(map, item -> toJinjaValue(item, scope, usage));
            case SensitiveString secret -> new JinjaValue.Secret(SecretText.join(List.of(secret)), secret::reveal);
            case SecretText text ->
                new JinjaValue.Secret(
                        text,
                        () -> new SecretResolver(declarations.inventory(), Secrets.of(scope.inputs())).reveal(text));
            case UnreadableValue unreadable ->
                throw toException(unreadable.problem().apply(usage));
            default ->
                ScalarFormatter.of(value).orElseThrow(() -> JinjaException.unsupported("a value of this CEL type"));
        };
    }

    private static JinjaException toException(Problem problem) {
        var failure = JinjaException.invalid(problem.summary());
        return problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)
                ? failure.at(position)
                : failure;
    }

    /** Converts a result of Jinja for CEL. Throws {@link JinjaException} for an undefined value. */
    static Object toPlainValue(Object value) {
        return switch (value) {
            case JinjaValue.None _ -> NullValue.NULL_VALUE;
            case JinjaValue.Undefined(var failure) -> throw failure;
            case JinjaValue.Secret secret -> secret.text();
            case List<?> list -> list.stream().map(JinjaContext::toPlainValue).toList();
            case Map<?, ?> map -> {
                var converted = new LinkedHashMap<String, Object>();
                map.forEach((key, item) -> converted.put(key.toString(), toPlainValue(item)));
                yield converted;
            }
            default -> value;
        };
    }

    /** Returns the references of a template file. A file that is not known yet may use every variable. */
    public Set<String> listFileReferences(Optional<JinjaTemplate> template) {
        var names = new HashSet<>(template.map(JinjaTemplate::listNames).orElse(Set.of("item", "ansible_facts")));
        if (template.isEmpty()) {
            names.addAll(declarations.listNamesWithPrefix("vars."));
            names.addAll(declarations.listNamesWithPrefix("inputs."));
        }
        names.addAll(listIndirectNames(names));
        return collectReferences(names, Set.of(HostFacts.REFERENCE));
    }

    /** Returns the references of inventory variables, which include the references of their templates. */
    Set<String> listVariableReferences(Set<String> variables) {
        boolean hasFacts = declarations.inventory().hosts().stream()
                .anyMatch(host -> host.vars().containsKey("ansible_facts"));
        return collectReferences(
                listIndirectNames(variables),
                hasFacts ? Set.of() : Set.of(HostFacts.REFERENCE, VariableDefinition.UNKNOWN_REFERENCE));
    }

    private Set<String> collectReferences(Set<String> names, Set<String> referencesOfFact) {
        var references = new HashSet<>(Set.of("vars"));
        for (var name : names) {
            listDeclaredNames(name)
                    .forEach(declared -> references.addAll(
                            declarations.definitionOf(declared).references()));
            if (HostFacts.isMentionedIn(name)) {
                references.addAll(referencesOfFact);
            }
        }
        return references;
    }

    /** Returns the words in the templates of the given inventory variables, and of the variables that those mention. */
    private Set<String> listIndirectNames(Set<String> variables) {
        var found = new HashSet<String>();
        var pending = new ArrayDeque<>(variables);
        while (!pending.isEmpty()) {
            var name = pending.remove();
            declarations.inventory().hosts().stream()
                    .flatMap(host -> Stream.ofNullable(host.vars().get(name)))
                    .flatMap(YamlValue::streamScalars)
                    .filter(Scalar::isEncryptedOrTemplated)
                    .map(Scalar::text)
                    .distinct()
                    .flatMap(text -> WORD.matcher(text).results())
                    .map(MatchResult::group)
                    .filter(found::add)
                    .forEach(pending::add);
        }
        return found;
    }

    static Problem createLimitProblem(SourcePosition position, String summary) {
        return Problem.at(
                position,
                "evaluation-limit",
                summary,
                "look for nested loops, a value that grows in each iteration, or a regular expression with nested repetitions");
    }

    /** Describes a failure of a template file. */
    public static Problem toProblem(JinjaException failure, String prefix, SourcePosition usage) {
        var position = failure.position().orElse(usage);
        var summary = prefix + failure.reason();
        return switch (failure.kind()) {
            case INVALID -> Problem.at(position, "template-failed", summary, "");
            case UNDEFINED ->
                Problem.at(
                        position,
                        "unknown-variable",
                        summary,
                        "define the variable in the inventory, under \"vars\", or in a file under \"defaults_from\"");
            case UNSUPPORTED ->
                Problem.at(
                        position,
                        "jinja-unsupported",
                        summary,
                        "set the value in the inventory or under \"vars\" instead. docs/reference/templates.md lists"
                                + " the supported constructs");
            case LIMIT -> createLimitProblem(position, summary);
            case SECRET ->
                Problem.at(
                        position,
                        "secret-use",
                        summary,
                        "print the secret, compare it, or pass it to a filter that returns text");
            case UNREADABLE ->
                Problem.at(
                        position,
                        "opaque-variable",
                        summary,
                        summary.contains("decrypt") ? SecretResolver.DECRYPTION_HINT : "");
        };
    }
}
