package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RenderedTemplate;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleFiles;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.TaskKeywords;
import dev.runbook.api.module.WrittenArguments;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.bind.ParameterSchema;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.Privacy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The context in which a module evaluates one item of a task on one host. */
final class TaskContext implements ModuleContext {
    private final VariableSources sources;
    private final TaskScope scope;
    private final Task task;
    private final boolean isRescued;
    private @Nullable ModuleArguments arguments;
    private Map<String, Object> given = Map.of();

    TaskContext(VariableSources sources, TaskScope scope, boolean isRescued) {
        this.sources = sources;
        this.scope = scope;
        this.isRescued = isRescued;
        task = scope.task();
    }

    @Override
    public String moduleName() {
        return task.getModule();
    }

    @Override
    public String hostName() {
        return scope.host().name();
    }

    @Override
    public RunIdentity run() {
        return sources.run();
    }

    @Override
    public ModuleArguments arguments() {
        if (arguments == null) {
            arguments = scope.evaluateArguments();
            given = Map.copyOf(arguments.values());
        }
        return arguments;
    }

    @Override
    public Map<String, Object> givenArguments() {
        var _ = arguments();
        return given;
    }

    Set<String> flags() {
        return arguments == null ? Set.of() : arguments.flags();
    }

    /** Refuses the arguments that the module has evaluated, but not consumed. */
    void requireNoneLeft() {
        if (arguments != null) {
            refuse(arguments.values().keySet());
        }
    }

    private void refuse(Collection<String> names) {
        if (!names.isEmpty()) {
            Refusals.requireNone(
                    names,
                    arguments().knownNames(),
                    sources.modules().find(task).map(AnsibleModule::reference).orElse(ModuleReference.EMPTY));
        }
    }

    @Override
    public WrittenArguments writtenArguments() {
        return new UnevaluatedArguments(sources, scope, scope.readArguments());
    }

    @Override
    public void requireOnlyArgumentsOf(Class<? extends Record> type) {
        var unknown = new LinkedHashSet<>(arguments().values().keySet());
        for (var field : ParameterSchemaFactory.ofRecord(type).fields()) {
            arguments().knownNames().add(field.name());
            unknown.remove(field.name());
        }
        refuse(unknown);
    }

    @Override
    public <R extends Record> R bind(Class<R> type) {
        requireOnlyArgumentsOf(type);
        var values = new HashMap<String, Object>();
        for (var field : ParameterSchemaFactory.ofRecord(type).fields()) {
            var value = arguments().take(field.name());
            if (value.isPresent()) {
                values.put(field.name(), coerce(value.get(), field.shape()));
            } else if (field.isRequired()) {
                throw new IllegalArgumentException("`" + field.name() + "` is required");
            }
            if (field.name().equals("environment")) {
                values.put(field.name(), scope.keywords().environment());
            }
        }
        return convert(type, values);
    }

    @Override
    public <R extends Record> R convert(Class<R> type, Map<String, Object> values) {
        var problems = new ArrayList<Problem>();
        return type.cast(new StepParameterBinder(sources.files().environment(), problems::add)
                .convertParameters(type, moduleName(), values, task.own().position())
                .orElseThrow(() -> JinjaException.of(JinjaException.Kind.UNSUPPORTED, problems.getFirst())));
    }

    /** Converts a value as Ansible's argument validation does. */
    private Object coerce(Object value, ParameterSchema shape) {
        if (value instanceof JinjaValue.DateTime || value instanceof JinjaValue.UtcDateTime) {
            return coerce(Values.toText(value), shape);
        }
        if (value instanceof RenderedTemplate) {
            return value;
        }
        return switch (shape) {
            case ParameterSchema.OptionalSchema(var inner) -> coerce(value, inner);
            case ParameterSchema.BooleanSchema _ ->
                ModuleArguments.parseBoolean(value).map(Object.class::cast).orElse(value);
            case ParameterSchema.IntegerSchema _
            when value.toString().matches("-?\\d{1,18}") -> Long.valueOf(value.toString());
            case ParameterSchema.StringSchema _ when value instanceof Boolean -> Values.toText(value);
            case ParameterSchema.ListSchema(var item, var _) ->
                (value instanceof List<?> items ? items : Values.splitList(value))
                        .stream().map(each -> coerce(each, item)).toList();
            case ParameterSchema.SecretTextSchema _ when isPrivate() -> toSecret(value);
            case ParameterSchema.MapSchema(var item)
            when value instanceof Map<?, ?> map && isPrivate() -> LazyMap.transform(map, each -> coerce(each, item));
            case ParameterSchema _ -> value;
        };
    }

    private Object toSecret(Object value) {
        return value instanceof JinjaValue.Secret(var text, var plain)
                ? new JinjaValue.Secret(protect(text), plain)
                : new JinjaValue.Secret(protect(SecretText.of(Values.toText(value))), () -> value);
    }

    @Override
    public TaskKeywords keywords() {
        return scope.keywords();
    }

    @Override
    public ModuleHost host() {
        return new TaskHost(scope, sources.reads(), sources.stages());
    }

    @Override
    public ModuleFiles files() {
        return new TaskFiles(this, scope, sources.files(), sources.privacy());
    }

    @Override
    public Object evaluate(String expression, Map<String, Object> variables) {
        var visible = variables.isEmpty() ? scope : scope.with(variables);
        return JinjaTemplate.parseExpression(task.getCall().key().withText(expression))
                .evaluate(visible::lookUp);
    }

    @Override
    public boolean handlesFailure() {
        return scope.keywords().ignoresErrors() || task.find("failed_when").isPresent() || isRescued;
    }

    @Override
    public boolean usesResultField(String field) {
        var register = task.findRegister();
        return register.isPresent() && usesField(register.get(), field);
    }

    @Override
    public boolean usesField(String parent, String field) {
        return sources.files().mentionsField(task, parent, field);
    }

    @Override
    public boolean isPrivate() {
        return sources.privacy().isPrivate();
    }

    @Override
    public SecretText protect(SecretText text) {
        return isPrivate() ? sources.privacy().protect(text) : text;
    }

    @Override
    public SecretText protectCredential(String text) {
        return sources.stages().nameSecret(text);
    }

    @Override
    public void markResultPrivate() {
        sources.privacy().add(Privacy.PRIVATE);
    }

    @Override
    public int nextNumber() {
        return sources.stages().writer().nextNumber();
    }

    @Override
    public void warn(String code, String summary, String hint) {
        sources.stages()
                .problems()
                .report(Problem.at(task.getCall().key().position(), code, summary, hint)
                        .asWarning());
    }

    @Override
    public RuntimeException unsupported(String construct, String hint) {
        return Refusals.unsupported(construct, hint);
    }

    @Override
    public RuntimeException unsupportedKeyword(String keyword, String construct, String hint) {
        return Refusals.unsupported(construct, hint)
                .at(task.findInherited(keyword).orElseThrow().position());
    }

    @Override
    public RuntimeException error(String code, String summary, String hint) {
        return Refusals.create(code, summary, hint);
    }

    @Override
    public RuntimeException misusedSecret() {
        return JinjaException.of(
                JinjaException.Kind.SECRET,
                ExpressionErrors.createSecretMisuseProblem(task.own().position()));
    }
}
