package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.LoginStep;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import java.time.Duration;
import java.util.Optional;

/** The module {@code wait_for_connection}, which opens a new login. */
public final class WaitForConnectionModule extends AbstractModule<WaitForConnectionModule.Arguments> {
    public record Arguments(Duration delay, Duration timeout) {}

    public WaitForConnectionModule() {
        super("wait_for_connection");
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments().ignore("connect_timeout", "sleep");
        return new Arguments(
                Duration.ofSeconds(Conversions.takeNumber(arguments, "delay", 0)),
                Duration.ofSeconds(Conversions.takeNumber(arguments, "timeout", 600)));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return LoginStep.call(arguments.delay(), Optional.of(arguments.timeout()));
    }

    @Override
    public ModuleCall callInCheckMode(Arguments arguments, ModuleContext context) {
        return ModuleCall.Skipped.NO_CHECK_MODE;
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "connect_timeout",
                        "has no effect. The option `--connect-timeout` applies",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "sleep",
                        "has no effect. The pause grows from 1 s to 10 s",
                        "the task succeeds as soon as a login does")
                .differsHarmlessly(
                        "timeout",
                        "the task fails earlier if the host denies the login three times, because fail2ban would then "
                                + "block the open session too",
                        SharedNotes.FAILS_INSTEAD)
                .lacks("elapsed", SharedNotes.MISSING_START);
    }
}
