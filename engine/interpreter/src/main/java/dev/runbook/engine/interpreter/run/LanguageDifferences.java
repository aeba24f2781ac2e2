package dev.runbook.engine.interpreter.run;

import dev.runbook.api.module.ModuleCall;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.playbook.PlayReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Warns of the tasks whose result may change through a difference of the language. See docs/reference/playbooks.md. */
record LanguageDifferences(ProblemLog problems, Task play, PlayHosts members) {
    private static final Pattern SEARCH_IN_MESSAGE = Pattern.compile(
            "\\bin +\\(?[\\w.]+(\\.msg\\b|\\[.msg.])|(\\.msg|\\[.msg.])(\\.|[^(]* (==|!=|is (not )?(search|match|regex)))");
    private static final Pattern OWN_ADDRESS = Pattern.compile("(?<![\\w.'\"])ansible_host\\b");
    private static final Pattern UNCHECKED_RULE =
            Pattern.compile("\\b(mutually_exclusive|required_(one_of|together|if|by))=");

    /** Checks a task that has been evaluated on its hosts. */
    void check(Task task, List<TaskRun> runs) {
        for (var keyword : List.of("when", "changed_when", "failed_when", "until")) {
            if (mentions(task.find(keyword), SEARCH_IN_MESSAGE)) {
                warn(
                        task,
                        "the condition tests `msg`, which usually has other words than in Ansible if a module has failed",
                        "test `failed`, `rc`, `stderr` or `status` instead");
            }
        }
        if (task.getModule().equals(PlayReader.ARGUMENT_SPECS)
                && UNCHECKED_RULE
                        .matcher(String.valueOf(task.getCall().value().toJavaValue()))
                        .find()) {
            warn(
                    task,
                    "the rules of `argument_specs` that relate options to each other are not checked",
                    "check them with `assert`");
        }
        for (var run : runs) {
            run.items.forEach(item -> item.findCall().ifPresent(call -> check(item, call)));
        }
    }

    private void check(ItemRun item, ModuleCall call) {
        var task = item.task;
        var own = item.owner.state.host();
        var target = item.getTarget();
        boolean isDelegated = !target.name().equals(own.name());
        if (isDelegated
                && task.findInherited("delegate_to").isPresent()
                && !own.vars().containsKey("ansible_host")
                && mentions(Optional.of(task.getCall().value()), OWN_ADDRESS)) {
            warn(
                    task,
                    "`ansible_host` is the name of the task's own host here, but that of the delegate in Ansible",
                    "use `inventory_hostname` or the name of the delegate");
        }
        if (isDelegated && call instanceof ModuleCall.Step && isInLaterBatch(target.name())) {
            warn(
                    task,
                    "this task changes a host of a later batch, whose facts were gathered before the first batch",
                    "begin the play with a `setup` task if it needs the new facts");
        }
        for (var name : item.result.variables.keySet()) {
            if (play.find("vars_files").isPresent()
                    && mentions(
                            play.find("vars_files"), Pattern.compile("\\{\\{[^}]*\\b" + Pattern.quote(name) + "\\b"))) {
                warn(
                        task,
                        "this task sets a variable that selects one of the `vars_files`, but those are read only when the play starts",
                        "read the file with `include_vars` after this task");
            }
        }
        if (call instanceof ModuleCall.Membership change && overridesHostVars(item, change)) {
            warn(
                    task,
                    "a variable of `add_host` overrides the value in host_vars, but in Ansible it does not",
                    "define the variable in only one place");
        }
    }

    private boolean isInLaterBatch(String host) {
        return members.all.stream()
                .skip(members.all.indexOf(members.batch.getLast()) + 1L)
                .anyMatch(state -> state.name().equals(host) && state.hasFactsOfPlay);
    }

    private static boolean overridesHostVars(ItemRun item, ModuleCall.Membership change) {
        var host = item.sources.inventory().current().findHost(change.host());
        return host.isPresent()
                && host.get().vars().entrySet().stream()
                        .anyMatch(variable -> change.variables().containsKey(variable.getKey())
                                && variable.getValue().position().file().contains("host_vars/"));
    }

    private static boolean mentions(Optional<YamlValue> value, Pattern pattern) {
        return value.isPresent()
                && value.get()
                        .streamScalars()
                        .anyMatch(scalar -> pattern.matcher(scalar.text()).find());
    }

    private void warn(Task task, String summary, String hint) {
        problems.warnOfDifference(task.own().position(), summary, hint);
    }
}
