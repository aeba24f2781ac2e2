package dev.runbook.engine.interpreter.playbook;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.interpreter.model.FreeForm;
import dev.runbook.engine.interpreter.model.LoopSyntax;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.PlayNode;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Role;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.PlayControl;
import dev.runbook.engine.language.TaskSyntax;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the tasks and roles of a play, and follows their static imports. Methods throw {@link JinjaException}. */
public record PlayReader(PlaybookFiles files, Stages stages, Play play, StaticEvaluator evaluator) {
    /** The key of the task that checks the variables of a role. It is not Ansible's {@code validate_argument_spec}. */
    public static final String ARGUMENT_SPECS = "argument specs";

    /** The argument with which an include or an import names its tasks. */
    static final String TASK_FILE = "file";

    private static final int MAX_DEPTH = 60;

    /** Evaluates a part of a static import, with the variables that are known before any host is selected. */
    public interface StaticEvaluator {
        ModuleArguments evaluateArguments(Task task);

        String evaluateText(Task task, YamlValue value);
    }

    /**
     * The arguments of {@code include_role} and {@code import_role}.
     *
     * @param files the file to read in place of {@code main}, by the part of the role
     */
    private record Inclusion(Map<String, String> files, boolean allowsDuplicates, boolean validates) {}

    /** Reads a list of tasks. An invalid task is reported and left out. */
    public List<PlayNode> readTasks(Optional<YamlValue> list, Task parent) {
        if (parent.parents().size() > MAX_DEPTH) {
            throw Refusals.create(
                    "include-cycle",
                    "the includes are nested more than " + MAX_DEPTH + " levels deep",
                    "remove the cycle");
        }
        var nodes = new ArrayList<PlayNode>();
        for (var item : Task.listItems(list.filter(value -> !(value instanceof Scalar scalar && scalar.isNull())))) {
            stages.problems()
                    .reportFailures(
                            item, () -> nodes.add(readTask(parent.createChild(Task.asMapping(item, "a task")))));
        }
        return nodes;
    }

    PlayNode readTask(Task task) {
        stages.problems().warnAboutKeywordsWithoutEffect(task);
        if (task.own().keys().contains("block")) {
            rejectKeys(
                    task,
                    "a block",
                    key -> !key.matches("block|rescue|always")
                            && (!TaskSyntax.KEYWORDS.contains(key) || key.matches("loop|register|until")));
            return new PlayNode.Block(
                    task.own().position(),
                    readTasks(task.find("block"), task),
                    readTasks(task.find("rescue"), task),
                    readTasks(task.find("always"), task));
        }
        var register = task.find("register").orElse(null);
        if (register != null && !(register instanceof Scalar name && name.text().matches("[A-Za-z_]\\w*"))) {
            throw Refusals.unsupported(
                            "a value of `register` other than a name",
                            "register the result under one name, and derive the other variables with `set_fact`")
                    .at(register.position());
        }
        LoopSyntax.check(task);
        var module = task.getModule();
        var action = findActionName(task).filter(name -> !name.isTemplate());
        if (action.isPresent()) {
            return readAction(task, action.get().text());
        }
        if (task.findControl().filter(PlayControl::isInclude).isPresent()) {
            rejectKeys(task, module, key -> key.matches("become.*|delegate_to|environment"));
        }
        if (!task.is(PlayControl.IMPORT_TASKS) && !task.is(PlayControl.IMPORT_ROLE)) {
            return new PlayNode.Single(task);
        }
        if (task.find("loop").isPresent() || task.own().keys().stream().anyMatch(key -> key.startsWith("with_"))) {
            throw Refusals.create(
                    "wrong-value", module + " cannot have a loop", "use " + module.replace("import", "include"));
        }
        var arguments = evaluator.evaluateArguments(task);
        return task.is(PlayControl.IMPORT_TASKS)
                ? new PlayNode.Block(task.own().position(), readTaskFile(arguments, task, task))
                : readIncludedRole(arguments, task, true);
    }

    /** Ansible rejects these keys too. If they were ignored, the tasks could run as another user or on another host. */
    private static void rejectKeys(Task task, String owner, Predicate<String> isInvalid) {
        for (var entry : task.own().entries()) {
            if (isInvalid.test(entry.name())) {
                throw Refusals.create(
                                "wrong-value",
                                owner + " cannot have the key " + entry.name(),
                                "correct the key, or move it to the tasks")
                        .at(entry.key().position());
            }
        }
    }

    /** Returns the name of the module in {@code action} or {@code local_action}, which may be a template. */
    public static Optional<Scalar> findActionName(Task task) {
        var call = task.getCall();
        if (!task.getModule().matches("(local_)?action")) {
            return Optional.empty();
        }
        if (call.value() instanceof Mapping mapping
                && Task.find(mapping, "module").orElse(null) instanceof Scalar module) {
            return Optional.of(module);
        }
        if (call.value() instanceof Scalar text) {
            return Optional.of(FreeForm.createScalar(text, FreeForm.findFirstWord(text.text())));
        }
        throw Refusals.invalid(call.value(), "an action must name a module");
    }

    /** Reads {@code action: MODULE ARGUMENTS} like the usual form, given the evaluated name of the module. */
    public PlayNode readAction(Task task, String module) {
        var call = task.getCall();
        var written = findActionName(task).orElseThrow();
        if (!module.strip().matches("[\\w.]+")) {
            throw Refusals.unsupported(
                            "text other than a name as the module of an action",
                            "write the module as the key of its arguments")
                    .at(written.position());
        }
        var key = FreeForm.createScalar(call.key(), module.strip());
        var entries = new ArrayList<>(Task.without(task.own(), call.name()).entries());
        if (call.value() instanceof Mapping mapping) {
            var arguments = new ArrayList<>(Task.find(mapping, "args")
                    .map(value -> Task.asMapping(value, "args").entries())
                    .orElse(List.of()));
            var given = arguments.stream().map(MappingEntry::name).toList();
            arguments.addAll(mapping.filter(name -> !name.matches("module|args") && !given.contains(name))
                    .entries());
            entries.add(new MappingEntry(key, new Mapping(mapping.position(), arguments)));
        } else if (call.value() instanceof Scalar text) {
            entries.add(new MappingEntry(
                    key,
                    FreeForm.createScalar(
                            text,
                            text.text()
                                    .strip()
                                    .substring(written.text().length())
                                    .strip())));
        }
        if (call.name().equals("local_action")) {
            entries.add(new MappingEntry(
                    call.key().withText("delegate_to"), call.key().withText("localhost")));
        }
        return readTask(task.withKeys(new Mapping(task.own().position(), entries)));
    }

    /** Reads the file that {@code include} names, as the children of {@code parent}. */
    public List<PlayNode> readTaskFile(ModuleArguments arguments, Task include, Task parent) {
        var name = arguments.alias(TASK_FILE, ModuleSyntax.FREE_FORM).takeText(TASK_FILE);
        Refusals.requireNoneLeft(arguments);
        var path = stages.evaluate(include, () -> files.locateTasks(name, include, play));
        return readTasks(Optional.of(files.read(path)), parent);
    }

    /** Reads the role of an {@code include_role} or {@code import_role} task. */
    public PlayNode.RoleRun readIncludedRole(ModuleArguments arguments, Task parent, boolean isStatic) {
        var name = arguments.alias("name", "role").takeText("name");
        // As in Ansible, the setting also makes an included role public if it is explicitly false.
        boolean isPublic = arguments.takeFlag(
                "public", !files.findFlag("private_role_vars").orElse(!isStatic));
        boolean allowsDuplicates = arguments.takeFlag("allow_duplicates", true);
        var parts = new HashMap<String, String>();
        for (var part : List.of("tasks", "vars", "defaults", "handlers")) {
            arguments.take(part + "_from").ifPresent(file -> parts.put(part, file.toString()));
        }
        boolean validates = arguments.takeFlag("rolespec_validate", true);
        Refusals.requireNoneLeft(arguments);
        var entry = parent.own().filter("vars"::equals);
        // The parameters of the enclosing role override those of the included roles.
        var inside =
                parent.withParameters(parent.findRole().map(Role::parameters).orElse(Map.of()));
        var handlers = new ArrayList<Task>();
        var node =
                readRole(name, entry, Optional.of(new Inclusion(parts, allowsDuplicates, validates)), inside, handlers);
        play.includedHandlers().addAll(handlers);
        if (isPublic) {
            play.roles().add(node.role());
        } else if (!play.privateRoles().contains(node.role())) {
            play.privateRoles().add(node.role());
        }
        return node;
    }

    /** Reads the entries under {@code roles} or {@code dependencies}. */
    public List<PlayNode.RoleRun> readRoles(Optional<YamlValue> list, Task parent, List<Task> handlers) {
        var nodes = new ArrayList<PlayNode.RoleRun>();
        for (var item : Task.listItems(list)) {
            stages.problems().reportFailures(item, () -> {
                var entry = item instanceof Mapping mapping ? mapping : Mapping.empty(item.position());
                var task = parent.createChild(
                        entry.filter(key -> TaskSyntax.KEYWORDS.contains(key) && !key.equals("vars")));
                var name = Task.find(entry, "role")
                        .or(() -> Task.find(entry, "name"))
                        .orElse(item);
                nodes.add(readRole(evaluator.evaluateText(task, name), entry, Optional.empty(), task, handlers));
            });
        }
        return nodes;
    }

    private PlayNode.RoleRun readRole(
            String name, Mapping entry, Optional<Inclusion> inclusion, Task parent, List<Task> handlers) {
        var from = inclusion.map(Inclusion::files).orElse(Map.of());

        var directory = files.locateRole(name, parent.findRole(), play);
        if (parent.roles().size() > MAX_DEPTH / 2) {
            throw Refusals.create(
                    "include-cycle",
                    "the role " + name + " depends on itself, or exceeds the limit of " + MAX_DEPTH / 2
                            + " nested roles",
                    "remove the cycle");
        }
        Function<String, List<Path>> parts = part -> {
            var found = files.listRoleFiles(directory.resolve(part), from.getOrDefault(part, "main"));
            if (found.stream().anyMatch(file -> !file.normalize().startsWith(directory.resolve(part)))) {
                throw Refusals.create(
                        "wrong-value",
                        from.get(part) + " is outside the directory " + part + " of the role " + name,
                        "use include_tasks or include_vars for such a file");
            }
            if (found.isEmpty() && from.containsKey(part)) {
                throw Refusals.create(
                        "file-missing", "the role " + name + " has no file " + part + "/" + from.get(part), "");
            }
            return found;
        };
        var meta = files.readVariables(parts.apply("meta"));
        boolean repeats = inclusion
                .map(Inclusion::allowsDuplicates)
                .orElse(meta.get("allow_duplicates") instanceof Scalar flag && Boolean.TRUE.equals(flag.toJavaValue()));
        var parameters = entry.filter(key -> !TaskSyntax.KEYWORDS.contains(key) && !key.equals("role"));
        List<Object> identity = List.of(
                directory,
                inclusion.isPresent(),
                from,
                parameters.toJavaValue(),
                Task.asMapping(Task.find(entry, "vars").orElse(entry.filter(_ -> false)), "vars")
                        .toJavaValue(),
                listValues(entry, "when"),
                listValues(entry, "tags"));
        var dependencies = new ArrayList<Role>();
        // As in Ansible, a path stays the name of its role, unless the path had to be expanded.
        var roleName = name.startsWith("~") ? String.valueOf(directory.getFileName()) : name;
        var collection = parent.findRole().flatMap(Role::findCollection);
        if (collection.isPresent()
                && name.matches("\\w+")
                && directory.toString().contains("/ansible_collections/")) {
            roleName = collection.get() + "." + name;
        }
        var role = new Role(
                roleName,
                directory,
                files.readVariables(parts.apply("defaults")),
                files.readVariables(parts.apply("vars")),
                Task.readVariables(Optional.of(parameters)),
                Task.readVariables(Task.find(entry, "vars")),
                dependencies,
                identity,
                repeats);
        var inside = parent.withRole(role);
        var required = readRoles(
                Optional.ofNullable((YamlValue) meta.get("dependencies")).filter(Sequence.class::isInstance),
                inside,
                handlers);
        required.forEach(each -> dependencies.add(each.role()));
        // A handler inherits the variables and the condition of its role.
        parts.apply("handlers")
                .forEach(file -> addHandlers(readTasks(Optional.of(files.read(file)), inside), handlers));
        var tasks = new ArrayList<PlayNode>();
        if (inclusion.map(Inclusion::validates).orElse(true)) {
            meta.putAll(files.readVariables(files.listRoleFiles(directory.resolve("meta"), "argument_specs")));
            createValidationTask(meta, from.getOrDefault("tasks", "main"))
                    .ifPresent(keys -> tasks.add(new PlayNode.Single(inside.createChild(keys))));
        }
        parts.apply("tasks").forEach(file -> tasks.addAll(readTasks(Optional.of(files.read(file)), inside)));
        return new PlayNode.RoleRun(role, List.copyOf(required), tasks);
    }

    private static List<String> listValues(Mapping entry, String key) {
        return Task.listItems(Task.find(entry, key)).stream()
                .map(item -> String.valueOf(item.toJavaValue()))
                .toList();
    }

    public static void addHandlers(List<PlayNode> nodes, List<Task> handlers) {
        for (var node : nodes) {
            switch (node) {
                case PlayNode.Single(var task) -> handlers.add(requireValidHandler(task));
                case PlayNode.Block block -> addHandlers(block.tasks(), handlers);
                case PlayNode.RunbookStep step -> addHandlers(List.of(step.node()), handlers);
                case PlayNode.Batches batches -> addHandlers(List.of(batches.node()), handlers);
                case PlayNode.RoleRun _ -> throw Refusals.create("wrong-value", "a handler cannot import a role", "");
            }
        }
    }

    /** Ansible accepts one block around the handlers of a file, but no block within that block. */
    public static Task requireValidHandler(Task task) {
        var file = task.own().position().file();
        if (task.source().isEmpty()
                && task.parents().stream()
                                .filter(keys -> keys.keys().contains("block")
                                        && keys.position().file().equals(file))
                                .count()
                        > 1) {
            throw Refusals.create(
                            "wrong-value",
                            "a handler cannot be in nested blocks",
                            "move the tasks out of the inner block")
                    .at(task.own().position());
        }
        return task;
    }

    /** Creates the validation task for a role's entry point. Returns empty if that entry point declares no options. */
    private static Optional<Mapping> createValidationTask(Map<String, Object> meta, String entryPoint) {
        var spec = Optional.ofNullable((YamlValue) meta.get("argument_specs"))
                .flatMap(specs -> Task.find(Task.asMapping(specs, "argument_specs"), entryPoint))
                .map(value -> Task.asMapping(value, "a specification"));
        var name = "Validating arguments against arg spec '" + entryPoint + "'"
                + spec.flatMap(keys -> Task.find(keys, "short_description"))
                        .map(text -> " - " + text.toJavaValue())
                        .orElse("");
        return spec.flatMap(keys -> keys.findMappingEntry("options")).map(options -> {
            var key = options.key();
            return new Mapping(
                    key.position(),
                    List.of(
                            new MappingEntry(key.withText(ARGUMENT_SPECS), options.value()),
                            new MappingEntry(key.withText("name"), key.withText(name)),
                            new MappingEntry(key.withText("tags"), key.withText("always"))));
        });
    }
}
