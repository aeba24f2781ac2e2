package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.system.Presence;
import dev.runbook.system.UserStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The module {@code user}. */
public final class UserModule extends StepModule<UserStep.Parameters> {
    private static final Script HOME = new Script(UserModule.class, "home");

    /** Removes the files of a user after the account. Unlike userdel, it retains them for a rollback. */
    private record RemovalStep<P extends Record>(StepType<P> type, List<String> paths)
            implements StepType.Decorator<P> {
        @Override
        public StepPlan.PlannedActions amend(StepPlan.PlannedActions planned, StepContext context) {
            var actions = new ArrayList<>(planned.actions());
            paths.forEach(path -> actions.add(PathAction.remove(path)));
            return planned.withActions(actions);
        }
    }

    public UserModule() {
        super(new UserStep(), "user");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments
                .alias("name", "user")
                .alias("create_home", "createhome")
                .ignore("remove", "force")
                .ignoreIf("update_password", "always")
                .ignoreIf("group", "");
        if (arguments.values().remove("update_password", "on_create")) {
            arguments.put("replace_password", false);
        }
        if (arguments.values().containsKey("expires")) {
            var seconds = Double.parseDouble(arguments.takeText("expires"));
            arguments.put(
                    "expiry_day",
                    seconds < 0 ? -1L : Duration.ofSeconds((long) seconds).toDays());
        }
        for (var name : List.of("move_home", "generate_ssh_key", "non_unique", "local")) {
            arguments.ignoreIf(name, "false", "no");
        }
        if (!arguments.values().containsKey("groups")) {
            arguments.ignore("append");
        }
        // As in Ansible, a login mapping has no effect without SELinux.
        if (arguments.values().containsKey("seuser")
                && Map.of("status", "disabled")
                        .equals(context.host().getStableFacts().get("selinux"))) {
            arguments.ignore("seuser");
        }
    }

    @Override
    public ModuleCall call(UserStep.Parameters parameters, ModuleContext context) {
        var step = (ModuleCall.Step) super.call(parameters, context);
        if (parameters.state() == Presence.PRESENT || !Tasks.enables("remove").test(context)) {
            return step;
        }
        var paths = context.host()
                .inspect(
                        "the home directory of " + parameters.name(),
                        ModuleHost.createScript(HOME.text(), HOME.name(), parameters.name()))
                .lines()
                .toList();
        if (paths.contains("shared")) {
            throw context.unsupported(
                    "`remove` for a home directory that is a link, or does not belong only to " + parameters.name()
                            + ",",
                    "leave out `remove`, and remove the user's files with `file`");
        }
        return step.plannedBy(new RemovalStep<>(step.type(), paths));
    }

    @Override
    protected StepReport createReport(UserStep.Parameters parameters, ModuleContext context) {
        return new AccountReport(context, "user", parameters.name(), "uid group comment home shell", "uid|group");
    }

    @Override
    public ModuleCall callInCheckMode(UserStep.Parameters arguments, ModuleContext context) {
        if (context.writtenArguments().names().contains("password")) {
            // The step finds out only on the host whether the password differs.
            throw context.unsupportedCheckMode();
        }
        return super.callInCheckMode(arguments, context);
    }

    @Override
    public ModuleReference reference() {
        return AccountReport.REFERENCE
                .refuses("hidden login_class profile authorization role", "applies only to systems other than Linux")
                .refuses(
                        "move_home",
                        "usermod keeps no copy of the home directory for a rollback. Use `copy` and `file`")
                .limits("remove", "a home directory that is a link, or does not belong only to the user, is refused")
                .differsHarmlessly(
                        "force", "does not remove a user who has a running process", SharedNotes.FAILS_INSTEAD)
                .refuses(
                        "generate_ssh_key ssh_key_bits ssh_key_type ssh_key_file ssh_key_comment ssh_key_passphrase",
                        "a rollback of this step restores the account files, but not the files in an existing home "
                                + "directory. Run ssh-keygen with `command` and `creates`")
                .refuses(
                        "seuser",
                        "a rollback cannot restore the login mappings of SELinux. Run semanage with `command`")
                .refuses(
                        "skeleton umask",
                        "only overrides the host's defaults for a new home directory. Use `copy` and `file` after this "
                                + "task")
                .returns("uid group comment home shell", ModuleReference.ON_DEMAND)
                .lacks("append create_home force groups move_home password remove system", "only repeats an argument")
                .lacks("ssh_fingerprint ssh_key_file ssh_public_key", "no key is generated")
                .differsHarmlessly(
                        "stdout stderr",
                        "is undefined, because the output of useradd is not recorded",
                        "Ansible has these fields only if useradd has printed a warning")
                .lacks("stdout stderr", "the output of useradd is not recorded");
    }
}
