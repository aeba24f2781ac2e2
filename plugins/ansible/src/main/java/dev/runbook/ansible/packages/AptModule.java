package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;

/** The module {@code apt}. */
public final class AptModule extends PackageModule {
    public AptModule() {
        super("apt");
    }

    private static boolean wouldUseAptitude(ModuleContext context) {
        return Tasks.has("upgrade", "true|yes|safe|full").test(context)
                && !Conversions.isSet(context.givenArguments(), "force_apt_get")
                && Tasks.testHost(context, "command -v \"$1\"", "aptitude");
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE
                .refuses(
                        "dpkg_options",
                        "only the default is accepted. Other options let dpkg overwrite files of other packages or break "
                                + "dependencies, which reinstalling the old version does not undo")
                .differsHarmlessly(
                        "upgrade autoremove",
                        "a task without `name` cannot be rolled back, because repositories drop superseded versions",
                        "Ansible has no rollback, and \"Way back\" in the plan names the task")
                .refusesIf(
                        AptModule::wouldUseAptitude,
                        "upgrade",
                        "apt-get selects the packages, where Ansible would use the installed aptitude",
                        "set `force_apt_get: true`")
                .limits(
                        "name",
                        "a name cannot contain wildcards, and `NAME>=VERSION` needs `state: present`. A version with `*` "
                                + "selects the newest match, as in Ansible")
                .warnsIf(
                        ModuleReference.Difference.REPORTED_ELSEWHERE,
                        "name",
                        "a package that is already installed stays marked as automatically installed",
                        "")
                .differsHarmlessly(
                        "purge",
                        "the task cannot be rolled back",
                        "Ansible has no rollback, and \"Way back\" in the plan names the task")
                .warnsIf(
                        Tasks.enables("autoclean", "clean"),
                        "autoclean clean",
                        "has no effect, because a rollback may need the cached packages",
                        "run `apt-get clean` with `command` at the end of the playbook")
                .differsHarmlessly(
                        "update_cache_retries update_cache_retry_max_delay",
                        "has no effect. Use `retries`",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "lock_timeout",
                        "has no effect. apt waits for half of the task's timeout",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "auto_install_module_deps force_apt_get",
                        "has no effect, because only apt-get is used",
                        "hosts need no Python, and the difference of `upgrade` covers aptitude")
                .refusesIf(
                        Tasks.has("policy_rc_d", "0|104")
                                .and(context -> Tasks.testHost(context, "command -v \"$1\"", "policy-rc.d")),
                        "policy_rc_d",
                        "a value that allows starts does not override the host's /usr/sbin/policy-rc.d",
                        "start the services with `service` tasks")
                .warnsIf(
                        Tasks.enables("allow_change_held_packages", "force")
                                .and(context -> Tasks.testHost(context, "apt-mark \"$1\"", "showhold")),
                        "allow_change_held_packages force",
                        "a held package stays held",
                        "to release the package, use `dpkg_selections`")
                .limits(
                        "state",
                        "`build-dep` and `fixed` are refused, because the step manages the packages that it names, and a "
                                + "rollback cannot return to broken dependencies")
                .limits(
                        "deb",
                        "a URL is refused, because the plan reads the name and the version from the file. Use `get_url` "
                                + "first")
                .lacks(
                        "cache_updated cache_update_time",
                        "the step does not record it. For a task without packages, use `changed`")
                .lacks("stdout stderr", "the output of apt is not recorded");
    }
}
