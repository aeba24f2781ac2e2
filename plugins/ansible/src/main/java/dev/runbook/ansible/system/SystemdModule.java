package dev.runbook.ansible.system;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The module {@code systemd_service}, whose earlier name is {@code systemd}. */
public final class SystemdModule extends ServiceModule {
    public SystemdModule() {
        super("systemd", "systemd_service");
    }

    @Override
    public Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        return context.givenArguments().keySet().equals(Set.of("name")) ? Optional.of(new Status()) : Optional.empty();
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses(
                        "force",
                        "systemctl would overwrite a link of another unit without keeping a copy. Remove the link with "
                                + "`file`")
                .refuses("no_block", "a run must know whether the unit has started, so it always waits")
                .refuses(
                        "scope",
                        "a user's service manager may end with the user's session, so a later rollback could not reach "
                                + "it. Run systemctl with `command`")
                .refusesIf(
                        Tasks.enables("daemon_reexec")
                                .and(Tasks.has("state", "restarted|reloaded").negate())
                                .and(Tasks::usesChange),
                        "daemon_reexec",
                        "counts as a change, although it does not in Ansible, so no handler or task can depend on that",
                        "set `changed_when: false` if nothing else in the task can change")
                .returns("name state enabled", ModuleReference.ALWAYS)
                .returns("status", ModuleReference.ON_DEMAND);
    }

    /** A task that only names a unit reads its status. */
    private static final class Status extends AbstractModule<Status.Arguments> {
        record Arguments(String name) {}

        Status() {
            super(List.of());
        }

        @Override
        public Arguments read(ModuleContext context) {
            return new Arguments(context.arguments().takeText("name"));
        }

        @Override
        public ModuleCall call(Arguments arguments, ModuleContext context) {
            var name = arguments.name();
            return ModuleCall.read(
                    UNIT.toRead(context.host(), "read the status of " + name, name),
                    text -> Map.of("name", name, "status", Script.parseProperties(text)));
        }
    }
}
