package dev.runbook.ansible.system;

import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.CronStep;
import dev.runbook.system.Presence;
import java.util.Optional;
import java.util.regex.Pattern;

/** The module {@code cron}. */
public final class CronModule extends StepModule<CronStep.Parameters> {
    private static final Pattern IGNORED_FILE = Pattern.compile("/etc/cron\\.d/.*[^\\w-].*");
    private static final Pattern UNESCAPED_PERCENT = Pattern.compile("(?<!\\\\)%");

    public CronModule() {
        super(new CronStep(), "cron");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments
                .alias("job", "value")
                .alias("day", "dom")
                .alias("weekday", "dow")
                .ignore("backup");
    }

    @Override
    protected Optional<String> findBackupDirectory() {
        return Optional.of("/tmp");
    }

    @Override
    public ModuleCall call(CronStep.Parameters parameters, ModuleContext context) {
        if (parameters.state() == Presence.PRESENT) {
            if (parameters.cronFile().filter(IGNORED_FILE.asMatchPredicate()).isPresent()) {
                context.warn(
                        "invalid-value",
                        "Debian's cron ignores a file with the name in `cron_file`, so its jobs never run",
                        "use only letters, digits, underscores and hyphens in the name");
            }
            var job = parameters.job().map(Object::toString).orElse("");
            if (!parameters.env() && UNESCAPED_PERCENT.matcher(job).find()) {
                context.warn(
                        "invalid-value",
                        "cron ends the command at the first % in `job`, and passes the rest as standard input",
                        "write \\% for a percent sign");
            }
        }
        return super.call(parameters, context);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "backup",
                        "the backup is /tmp/NAME.NUMBER.TIME~",
                        "Ansible also gives the backup an arbitrary name in /tmp")
                .returns("backup_file", ModuleReference.ON_DEMAND);
    }
}
