package dev.runbook.api.module;

import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.RunIdentity;
import java.util.Map;

/**
 * Everything that a module can see of one task, for one item on one host. A method that needs a value that does not
 * exist yet throws an unchecked exception. The engine then runs the pending steps and evaluates the task again.
 */
public interface ModuleContext {
    /** Returns the name by which the task calls the module, without a collection. */
    String moduleName();

    /** Returns the {@code inventory_hostname} of the task, even if the task is delegated. */
    String hostName();

    RunIdentity run();

    /** Evaluates all arguments on the first call, and returns those that the module has not consumed yet. */
    ModuleArguments arguments();

    /** Returns all evaluated arguments as the task has given them. */
    Map<String, Object> givenArguments();

    /** Returns the arguments before their evaluation, for a module that evaluates only some of them. */
    WrittenArguments writtenArguments();

    /** Refuses the remaining arguments that are not components of a record. {@link #bind} makes the same check. */
    void requireOnlyArgumentsOf(Class<? extends Record> type);

    /**
     * Consumes the remaining arguments, and converts them as Ansible does. {@link dev.runbook.api.step.StepType}
     * describes the supported components. A component {@code environment} gets the keyword of that name.
     */
    <R extends Record> R bind(Class<R> type);

    /** Converts values that the module has computed, such as the parameters of a further step. */
    <R extends Record> R convert(Class<R> type, Map<String, Object> values);

    TaskKeywords keywords();

    /** Returns the host that executes the task, which is the delegate if there is one. */
    ModuleHost host();

    ModuleFiles files();

    /** Evaluates a Jinja expression with the task's variables and the given ones. Never pass text from a host. */
    Object evaluate(String expression, Map<String, Object> variables);

    /** Returns whether the run continues if the task fails, so that the playbook may inspect the failure. */
    boolean handlesFailure();

    /** Returns whether the task has {@code register}, and the playbook may select the given field of that variable. */
    boolean usesResultField(String field);

    /** Returns whether the playbook may select {@code PARENT.FIELD} anywhere. */
    boolean usesField(String parent, String field);

    /** Returns whether anything that has been evaluated so far derives from {@code no_log} or from a private file. */
    boolean isPrivate();

    /**
     * Replaces the literal parts of a text with named secrets if {@link #isPrivate} holds, so that a journal can store
     * it.
     */
    SecretText protect(SecretText text);

    /** Returns a named secret for a credential, even if the task is not private. */
    SecretText protectCredential(String text);

    /** Keeps the result out of all output. Call it in {@link StepReport#addFields} for data from a private file. */
    void markResultPrivate();

    /** Returns a number that no other call in this run gets, and that is the same in a resumed run. */
    int nextNumber();

    /** Reports a warning at the task, once for all hosts and items. */
    void warn(String code, String summary, String hint);

    /** Returns the error for a construct that Ansible supports. No task can ignore or rescue it. */
    RuntimeException unsupported(String construct, String hint);

    /** Like {@link #unsupported}, but the error points at a keyword that the task has or inherits. */
    RuntimeException unsupportedKeyword(String keyword, String construct, String hint);

    /** Returns the error for a task with {@code check_mode: true} whose change cannot be predicted. */
    default RuntimeException unsupportedCheckMode() {
        return unsupportedKeyword(
                "check_mode",
                "`check_mode: true` on this " + moduleName() + " task",
                "read the state with `stat`, `slurp`, `package_facts` or `service_facts` instead");
    }

    /** Returns the error for a task with {@code poll: 0} that cannot run in the background. */
    default RuntimeException unsupportedDetachment() {
        return unsupportedKeyword(
                "poll",
                "`async` with `poll: 0` on this task",
                "remove `poll` to wait for the task, or use the module `reboot` or a systemd unit");
    }

    /** Returns an error with one of the documented problem codes. */
    RuntimeException error(String code, String summary, String hint);

    /** Returns the error for a secret in an argument that a journal would store. */
    RuntimeException misusedSecret();
}
