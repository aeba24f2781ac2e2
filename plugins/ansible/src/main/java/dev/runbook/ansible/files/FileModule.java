package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.TaskFailedException;
import dev.runbook.api.module.WrittenArguments;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.FileStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The module {@code file}. */
public final class FileModule extends AbstractModule<FileArguments<FileStep.Parameters>> {
    private static final FileStep STEP = new FileStep();
    private static final List<String> TIMES = List.of("access_time", "modification_time");
    private static final List<String> ATTRIBUTES = List.of(
            "mode",
            "owner",
            "group",
            "seuser",
            "serole",
            "setype",
            "selevel",
            "recurse",
            "access_time",
            "modification_time");

    public FileModule() {
        super("file");
    }

    @Override
    public FileArguments<FileStep.Parameters> read(ModuleContext context) {
        ArgumentRules.of(context)
                .requirePath()
                .requireWith("src option requires state to be 'link' or 'hard'.", "src", "state");
        var arguments = FileArguments.dropIneffective(context.arguments()).alias("path", "dest", "name");
        applyState(arguments);
        resolvePaths(context);
        applyFollow(context);
        var formats = new TreeMap<String, String>();
        TIMES.forEach(name -> formats.put(name, arguments.takeText(name + "_format", "%Y%m%d%H%M.%S")));
        FileArguments.check(context, STEP);
        formats.forEach((name, format) -> convertTime(context, name, format));
        adaptLinkWithoutSource(context);
        return FileArguments.bind(context, STEP);
    }

    /** Drops the arguments that Ansible ignores for the requested state. */
    private static void applyState(ModuleArguments arguments) {
        var state = arguments.values().get("state");
        if ("absent".equals(state)) {
            ATTRIBUTES.forEach(arguments::ignore);
            arguments.ignore("src", "follow");
        } else if ("link".equals(state)) {
            boolean isForced = arguments.takeFlag("force", false);
            arguments.put("force", isForced).put("require_target", !isForced);
        } else if (!"hard".equals(state)) {
            arguments.ignore("force");
        }
        if (state == null && Collections.disjoint(arguments.values().keySet(), ATTRIBUTES)) {
            arguments.put("state", "file");
        }
    }

    private static void resolvePaths(ModuleContext context) {
        var arguments = context.arguments();
        var host = context.host();
        var state = arguments.values().get("state");
        Conversions.resolvePaths(context, "path");
        Conversions.replaceText(arguments, "src", "hard".equals(state) ? host::resolvePath : host::expandPath);
        if ("absent".equals(state) && !hasComputedLastName(context.writtenArguments())) {
            Conversions.replaceText(arguments, "path", path -> path.replaceFirst("(?<=[^/])/$", ""));
        }
    }

    /** In {@code /data/{{ name }}}, a trailing slash may mean that the variable is empty, so the step must see the slash. */
    private static boolean hasComputedLastName(WrittenArguments written) {
        return Stream.of("path", "dest", "name")
                .anyMatch(name -> written.findSource(name).orElse("").matches("(?s).+\\{\\{.*}}"));
    }

    /** Keeps {@code follow} only if the task changes a link itself. */
    private static void applyFollow(ModuleContext context) {
        var arguments = context.arguments();
        var values = arguments.values();
        if (!values.containsKey("follow")) {
            return;
        }
        var links = new Links(context);
        if (arguments.takeFlag("follow", false)) {
            if (Conversions.isSet(values, "recurse")
                    && !links.query("has-links", "path").isEmpty()) {
                throw context.unsupported(
                        "following the symbolic links in a directory",
                        "name the targets of the links in tasks of their own");
            }
        } else if ("link".equals(values.get("state"))
                || links.query("state", "path").equals("link")) {
            arguments.put("follow", false);
        }
    }

    /** Gives a time the form of {@link PathAction.Times}. Like Ansible, this drops a fraction of a second and a zone. */
    private static void convertTime(ModuleContext context, String name, String format) {
        var time = Values.toText(context.arguments().values().getOrDefault(name, PathAction.Times.PRESERVE));
        if (!time.matches("now|preserve")) {
            context.arguments()
                    .put(
                            name,
                            context.evaluate(
                                    "(time | to_datetime(format)).strftime('%Y-%m-%d %H:%M:%S')",
                                    Map.of("time", time, "format", format)));
        }
    }

    /** Without {@code src}, a task can change only the attributes of an existing link. */
    private static void adaptLinkWithoutSource(ModuleContext context) {
        var arguments = context.arguments();
        var state = String.valueOf(arguments.values().get("state"));
        if (!state.matches("link|hard") || arguments.values().containsKey("src")) {
            return;
        }
        var found = new Links(context).query("state", "path");
        if (!found.isEmpty() && !found.equals(state)) {
            throw new TaskFailedException(new ModuleCall.Failure(
                    "src is required for creating new " + (state.equals("link") ? "symlinks" : "hardlinks")));
        }
        if (found.equals("hard")) {
            // The other name may be only an original that a run has retained.
            throw context.unsupported("`state: hard` without `src`", "set `src`, or use `state: file`");
        }
        arguments.ignore("state", "force", "require_target");
        // A step without a state must name at least one attribute.
        arguments.values().putIfAbsent("access_time", PathAction.Times.PRESERVE);
    }

    @Override
    public ModuleCall call(FileArguments<FileStep.Parameters> arguments, ModuleContext context) {
        var state = arguments.step().state().orElse(FileStep.DesiredState.FILE);
        boolean hasDestination = state == FileStep.DesiredState.TOUCH
                || state == FileStep.DesiredState.LINK
                || state == FileStep.DesiredState.HARD;
        var report = new Report(context, arguments.request());
        report.with(hasDestination ? "dest" : "path", arguments.request().path());
        if (context.keywords().registersResult() && context.givenArguments().get("src") instanceof String source) {
            // The step has the absolute source of a hard link, but Ansible does not report that.
            report.with("src", context.host().expandPath(source));
        }
        return arguments.toStepOfAnyUser(STEP, report);
    }

    @Override
    public ModuleReference reference() {
        return FileArguments.REFERENCE
                .limits(
                        "access_time modification_time",
                        "a time is refused together with `recurse`, and for a symbolic link itself")
                .warnsIf(
                        Tasks.enables("recurse")
                                .and(context -> !context.givenArguments().containsKey("follow")
                                        && Tasks.testPath(
                                                context,
                                                "find -H \"$1\" -mindepth 1 -type l -print -quit",
                                                "path",
                                                "dest",
                                                "name")),
                        "follow",
                        "`recurse` never follows the links in a directory, whose owner could direct the change to any "
                                + "file, and refuses them with an explicit `true`",
                        "set `follow: false`, and change the targets of the links in another task")
                .differsHarmlessly(
                        "force", "does not replace an empty directory with a link", SharedNotes.FAILS_INSTEAD)
                .limits("state", "`hard` needs `src`, even if the path already has several names")
                .returns("dest", ModuleReference.ALWAYS)
                .returns("uid gid owner group mode size state", ModuleReference.ON_DEMAND)
                .returns("path src", ModuleReference.ALWAYS)
                .returns("diff warnings", ModuleReference.ON_DEMAND);
    }

    private static final class Report extends PathReport {
        Report(ModuleContext context, FileRequest request) {
            super(context, request, STATUS_FIELDS + " warnings diff");
        }

        @Override
        Map<String, String> readState() {
            return WRITTEN.readProperties(context.host(), subject(), "", "false");
        }

        @Override
        PathInspector createInspector() {
            return new PathInspector(context, request, subject(), /* changesEntry= */ true);
        }

        @Override
        void findDiff(PathInspector.Snapshot earlier) {
            var inspector = createInspector();
            boolean staysAbsent = earlier.get("state").equals("absent")
                    && (request.removes() || (request.state().equals("touch") && inspector.isInCheckMode()));
            setDiff(
                    context.keywords().showsDiff() && !staysAbsent
                            ? Optional.of(inspector.comparePath(earlier))
                            : Optional.empty());
        }

        @Override
        public void addFields(Ending ending, Map<Object, Object> result) {
            super.addFields(ending, result);
            if (ending.hasFailed()) {
                if (!context.keywords().registersResult() || !context.host().isUpToDate()) {
                    return;
                }
                explainFailure(result);
            }
            if (observed.contains("warnings")) {
                addWarnings(result);
            }
        }

        /** Adds Ansible's fields for a path of the wrong type. Playbooks use them to tell that case from other failures. */
        private void explainFailure(Map<Object, Object> result) {
            var inspector = createInspector();
            var found = inspector.readProperties().get("state");
            var wanted = request.state();
            if (constants.containsKey("src")) {
                result.put("src", constants.get("src"));
            }
            result.put(wanted.equals("hard") ? "dest" : "path", subject());
            if ((wanted.matches("(file)?") && found.equals("absent"))
                    || (wanted.equals("file") && found.equals("directory"))) {
                result.put("msg", "file (" + subject() + ") is " + found + ", cannot continue");
                result.put("state", found);
            } else if (wanted.equals("hard")
                    && request.source().isPresent()
                    && inspector.testSource("[ ! -e \"$1\" ]")) {
                result.put("msg", "src does not exist");
            }
            if (!found.matches("(absent)?")) {
                result.put("state", found);
            }
        }

        private void addWarnings(Map<Object, Object> result) {
            var inspector = createInspector();
            var found = inspector.readProperties();
            var warnings = new ArrayList<String>();
            if (inspector.isInCheckMode() && !found.properties().isEmpty() && !request.removes()) {
                findUnknownAccount(request.owner(), found.get("wanted_owner"), "user", "uid")
                        .ifPresent(warnings::add);
                findUnknownAccount(request.group(), found.get("wanted_group"), "group", "gid")
                        .ifPresent(warnings::add);
            } else if (request.state().equals("link")
                    && found.get("dangling").equals("true")
                    && request.followsLink()) {
                warnings.add("Cannot set fs attributes on a non-existent symlink target.");
            }
            if (!warnings.isEmpty()) {
                result.put("warnings", warnings);
            }
        }

        private static Optional<String> findUnknownAccount(String name, String foundId, String kind, String id) {
            return name.isEmpty() || !foundId.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            "failed to look up " + kind + (name.matches("\\d+") ? " with " + id : "") + " " + name);
        }
    }
}
