package dev.runbook.system;

import dev.runbook.api.action.RebootHost;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reboots a host and waits until it accepts connections again. */
public final class RebootStep extends AbstractStepType<RebootStep.Parameters> {
    private static final List<String> DEFAULT_COMMAND = List.of("systemctl", "reboot");

    /** The same timeout as the default of Ansible's reboot module. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    public record Parameters(
            @Doc("The command that starts the reboot, one argument per list entry. By default, systemd is asked to"
                    + " reboot.")
            List<String> argv) {}

    public RebootStep() {
        super(
                "reboot",
                Parameters.class,
                "Reboots the host and waits until it is back, for 10 minutes by default. Hosts with an etcd member or"
                        + " an API server reboot one at a time, with health checks before and after each host. A"
                        + " rollback does not reboot the host again.");
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {

        var command = parameters.argv().isEmpty() ? DEFAULT_COMMAND : parameters.argv();
        var reboot = new RebootHost(context.host(), command, context.timeoutOrDefault(DEFAULT_TIMEOUT));
        return StepPlan.PlannedActions.of(List.of(reboot));
    }

    @Override
    public Map<String, Consumer<ModuleArguments>> ansibleModules() {
        return Map.of("reboot", arguments -> arguments.ignore("msg", "reboot_timeout", "connect_timeout"));
    }
}
