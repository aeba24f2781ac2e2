package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.RebootStep;
import java.time.Duration;
import java.util.List;

/** The module {@code reboot}. */
public final class RebootModule extends AbstractModule<RebootModule.Arguments> {
    static final RebootStep STEP = new RebootStep();

    /** The arguments. {@code timeout} is the value of {@code reboot_timeout}. */
    public record Arguments(RebootStep.Parameters step, Duration timeout) {}

    public RebootModule() {
        super("reboot");
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments().ignore("msg", "connect_timeout", "search_paths", "boot_time_command");
        var seconds = arguments.take("reboot_timeout").map(Values::toText).orElse("600");
        if (arguments.values().containsKey("reboot_command")) {
            arguments.put("argv", List.of("sh", "-c", arguments.takeText("reboot_command")));
        }
        return new Arguments(context.bind(STEP.parameters()), Duration.ofSeconds(Integer.parseInt(seconds)));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return ModuleCall.step(STEP, arguments.step())
                .withTimeout(arguments.timeout())
                .reporting(new ModuleReport(context, "").with("rebooted", true));
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "msg search_paths",
                        "has no effect, because systemd is asked to reboot",
                        SharedNotes.NOT_ON_HOST)
                .differsHarmlessly(
                        "boot_time_command",
                        "has no effect, because the boot ID identifies a reboot",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "connect_timeout",
                        "has no effect. The settings of the connection apply",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly("pre_reboot_delay", "is not rounded down to minutes", SharedNotes.WAITS_LONGER)
                .differsHarmlessly("post_reboot_delay", "begins when the host is back", SharedNotes.WAITS_LONGER)
                .returns("rebooted", ModuleReference.ALWAYS)
                .lacks("elapsed", SharedNotes.MISSING_START);
    }
}
