package dev.runbook.ansible.system;

import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.SysctlStep;
import java.util.Set;

/** The module {@code sysctl}. */
public final class SysctlModule extends StepModule<SysctlStep.Parameters> {
    private static final Script PENDING = new Script(SysctlModule.class, "pending");

    public SysctlModule() {
        super(new SysctlStep(), "sysctl");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        boolean loads = arguments.alias("name", "key").alias("value", "val").takeFlag("sysctl_set", false);
        boolean reloads = arguments.takeFlag("reload", true) || loads;
        var values = arguments.put("reload", reloads).values();
        values.putIfAbsent("sysctl_file", "/etc/sysctl.conf");
        // Ansible has no such argument, so a playbook cannot declare it.
        if (reloads
                && !"absent".equals(values.get("state"))
                && SysctlStep.hasLastingEffect(
                        String.valueOf(values.get("name")), String.valueOf(values.get("value")))) {
            values.putIfAbsent("irreversible", true);
        }
    }

    @Override
    public boolean mayLackUndo(Set<String> argumentNames) {
        return true;
    }

    private static boolean wouldLoadOtherParameters(ModuleContext context) {
        var given = context.givenArguments();
        var file = String.valueOf(given.getOrDefault("sysctl_file", "/etc/sysctl.conf"));
        return ModuleArguments.parseBoolean(given.getOrDefault("reload", true)).orElse(true)
                && PENDING.run(context.host(), file, String.valueOf(given.getOrDefault("name", given.get("key"))))
                        .filter(output -> !output.stdout().isBlank())
                        .isPresent();
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .warnsIf(
                        SysctlModule::wouldLoadOtherParameters,
                        "reload",
                        "only the task's parameter is loaded, but Ansible would also load the other values in the file that differ from the kernel's",
                        "give each of those parameters a task, or run `sysctl -p FILE` with `command`")
                .differsHarmlessly(
                        "sysctl_file", "the other lines keep their spacing", "sysctl reads both forms alike");
    }
}
