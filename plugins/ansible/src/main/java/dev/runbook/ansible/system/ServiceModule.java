package dev.runbook.ansible.system;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.SystemdServiceStep;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The module {@code service}, and the arguments that {@link SystemdModule} shares with it. */
public class ServiceModule extends StepModule<SystemdServiceStep.Parameters> {
    static final Script UNIT = new Script(ServiceModule.class, "unit");

    public ServiceModule() {
        this("service");
    }

    ServiceModule(String... names) {
        super(new SystemdServiceStep(), names);
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments
                .alias("name", "service", "unit")
                .alias("daemon_reload", "daemon-reload")
                .alias("daemon_reexec", "daemon-reexec")
                .ignore("sleep", "pattern", "runlevel", "arguments", "args")
                .ignoreIf("use", "auto", "systemd")
                .ignoreIf("scope", "system")
                .ignoreIf("no_block", "false", "no")
                .ignoreIf("force", "false", "no");
    }

    @Override
    protected StepReport createReport(SystemdServiceStep.Parameters parameters, ModuleContext context) {
        var given =
                new ModuleArguments(new HashMap<>(context.givenArguments()), Set.of()).alias("name", "service", "unit");
        var name = given.take("name");
        var report = new Report(context, String.valueOf(name.orElse("")));
        name.ifPresent(unit -> report.with("name", unit));
        given.take("state")
                .ifPresent(
                        state -> report.with("state", state.toString().replaceFirst("restarted|reloaded", "started")));
        parameters.enabled().ifPresent(isEnabled -> report.with("enabled", isEnabled));
        return report;
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses(
                        "use",
                        "a rollback restores the state that systemd has reported, so no other service manager can be used")
                .differsHarmlessly(
                        "sleep pattern runlevel arguments",
                        "has no effect",
                        "Ansible ignores these arguments under systemd too")
                .returns("name state enabled", ModuleReference.ALWAYS)
                .returns("status", ModuleReference.ON_DEMAND);
    }

    /** As in Ansible, the field {@code status} describes the unit before the task. */
    private static final class Report extends ModuleReport {
        private final String unit;
        private Map<String, String> status = Map.of();

        Report(ModuleContext context, String unit) {
            super(context, "status");
            this.unit = unit;
        }

        @Override
        public boolean needsEarlierState() {
            return readsHost();
        }

        @Override
        public void prepare() {
            if (context.host().isUpToDate()) {
                status = UNIT.readProperties(context.host(), unit);
            }
        }

        /** Playbooks search for Ansible's words to accept a service that is not installed. */
        @Override
        public void addFields(Ending ending, Map<Object, Object> result) {
            super.addFields(ending, result);
            if (ending.hasFailed()
                    && context.keywords().registersResult()
                    && "not-found"
                            .equals(UNIT.readProperties(context.host(), unit).get("LoadState"))) {
                result.put("msg", "Could not find the requested service " + unit + ": host");
            }
        }

        @Override
        protected Map<String, Object> observe() {
            return status.isEmpty() ? Map.of() : Map.of("status", status);
        }
    }

    @Override
    public Set<String> listDelegates(String calledName) {
        return calledName.equals("service") ? Set.of("systemd", "systemd_service") : Set.of();
    }
}
