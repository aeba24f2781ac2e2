package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.UserStep;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The module {@code user}. */
public final class UserModule extends StepModule<UserStep.Parameters> {
    public UserModule() {
        super(new UserStep(), "user");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments
                .alias("name", "user")
                .alias("create_home", "createhome")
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
        for (var name : List.of("remove", "force", "move_home", "generate_ssh_key", "non_unique", "local")) {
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
                        "remove move_home",
                        "userdel and usermod keep no copy of the home directory for a rollback. Use `file`, which retains"
                                + " a removed directory")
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
