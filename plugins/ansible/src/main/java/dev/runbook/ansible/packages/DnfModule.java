package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleReference;

/** The module {@code dnf}, which Ansible also runs for {@code yum}. */
public final class DnfModule extends PackageModule {
    public DnfModule() {
        super("dnf", "yum");
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE
                .refuses(
                        "enablerepo disablerepo conf_file installroot releasever exclude disable_excludes enable_plugin disable_plugin disable_gpg_check sslverify validate_certs cacheonly",
                        "the plan, the installation and the rollback all use the host's configuration of dnf. Change that"
                                + " configuration with `ini_file`")
                .refuses(
                        "allowerasing best nobest skip_broken security bugfix update_only",
                        "the step succeeds only if every named package has the requested state, and these options let dnf"
                                + " skip packages or choose others. Name the packages and their versions")
                .refuses(
                        "download_only download_dir list install_repoquery",
                        "the step records only changes of installed packages, so it has no undo for a download and no "
                                + "result for a query. Use `command` or `package_facts`")
                .refusesIf(
                        Tasks.enables("autoremove"),
                        "autoremove",
                        "the step for dnf changes only the packages that it names and their dependencies",
                        "remove the argument, or do this work with a command")
                .limits("name", "groups, URLs and `*` are refused, because the plan looks up each name as one package")
                .differsHarmlessly("lock_timeout use_backend", "has no effect", SharedNotes.FAILS_INSTEAD);
    }
}
