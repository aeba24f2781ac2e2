package dev.runbook.api.module;

/** A property of a module that the engine needs before it has evaluated the arguments of a task. */
public enum ModuleTrait {
    /** The module changes no host and needs no login, so {@code become} does not apply. */
    NEEDS_NO_HOST,
    /** Only the first host of a task runs the module. Unlike with {@code run_once}, the others get no result. */
    RUNS_ON_FIRST_HOST,
    /** The module only prints or checks its arguments, so they may contain output in which a secret is masked. */
    ONLY_REPORTS,
    /** Every call is a failure, so a resume would fail again unless the task has a condition. */
    ALWAYS_FAILS,
    /** Each argument is the name of a variable that the module sets. */
    SETS_NAMED_VARIABLES,
    /** The module may define any variable. */
    SETS_ANY_VARIABLE,
    /** The module adds hosts to groups. */
    CHANGES_GROUPS,
    /** The module replaces the facts of its host. */
    GATHERS_FACTS,
    /** The facts with the names of the host must be gathered again after the module. */
    CHANGES_HOST_NAME,
    /** The module writes files on the controller. */
    WRITES_ON_CONTROLLER,
    /** The module sends a request, which counts as a change only if {@code changed_when} says so. */
    SENDS_REQUEST,
    /** The module runs a command of the author, which has no undo unless the task declares one. */
    RUNS_PROGRAM,

    /** The module supports {@code async} with {@code poll: 0}. */
    CAN_DETACH
}
