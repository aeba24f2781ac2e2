package dev.runbook.cli.schedule;

import dev.runbook.cli.options.CompletenessOptions;
import dev.runbook.cli.options.ShippedFiles;
import dev.runbook.cli.options.TargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.load.Loaded;
import dev.runbook.load.Loader;
import dev.runbook.load.SourceRunbook;
import dev.runbook.schedule.CronSchedule;
import dev.runbook.schedule.InvalidSchedule;
import dev.runbook.schedule.KubernetesSchedule;
import dev.runbook.schedule.ScheduledRun;
import dev.runbook.schedule.SystemdSchedule;
import dev.runbook.steps.StepTypes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code runbook schedule render}. */
@Command(
        name = "render",
        mixinStandardHelpOptions = true,
        description =
                "Checks a runbook with its inventories and inputs, and prints what systemd, cron or Kubernetes needs"
                        + " to apply it again and again. Installs nothing.")
final class RenderCommand implements Callable<Integer> {
    @ArgGroup(multiplicity = "1")
    Form form = new Form();

    @Mixin
    TargetOptions target = new TargetOptions();

    @Mixin
    CompletenessOptions completeness = new CompletenessOptions();

    @Mixin
    ScheduleOptions schedule = new ScheduleOptions();

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description = "For Kubernetes: a container image with runbook on its path.")
    @Nullable
    String image;

    @Option(
            names = "--clusters",
            paramLabel = "DIR",
            description =
                    "For Kubernetes: a folder with one inventory file for each of many clusters. Each gets a run of its"
                            + " own, with the inventories of -i added.")
    @Nullable
    Path clusters;

    /** What starts the runs; exactly one. */
    static final class Form {
        @Option(names = "--systemd", required = true, description = "Render a service and its timer.")
        boolean systemd;

        @Option(names = "--cron", required = true, description = "Render a file for /etc/cron.d.")
        boolean cron;

        @Option(names = "--kubernetes", required = true, description = "Render a CronJob.")
        boolean kubernetes;
    }

    @Override
    public Integer call() throws UsageError {
        if (form.kubernetes != (image != null) || (clusters != null && !form.kubernetes)) {
            throw new UsageError(
                    form.kubernetes
                            ? "--kubernetes needs --image IMAGE, a container image with runbook on its path"
                            : "--image and --clusters are for --kubernetes; elsewhere render a schedule for each"
                                    + " inventory");
        }
        var terminal = schedule.terminal();
        var each = clusters == null ? List.<Path>of() : RenderedFiles.in(clusters);
        var loaded = load(terminal, each);
        if (loaded.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }
        try {
            schedule.files(terminal)
                    .write(render(
                            run(loaded.get()),
                            each.stream().map(ScheduledCall::absolute).toList()));
        } catch (InvalidSchedule e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
        return ExitCode.DONE.number();
    }

    /** Checks the call as the runs will make it, for every cluster; empty when one has an error. */
    private Optional<Loaded.Ok> load(Terminal terminal, List<Path> each) {
        var request = target.request();
        Optional<Loaded.Ok> last = Optional.empty();
        for (int index = 0; index < Math.max(1, each.size()); index++) {
            var inventories = new ArrayList<>(target.inventories());
            inventories.addAll(each.isEmpty() ? List.of() : List.of(each.get(index)));
            var loaded = new Loader(StepTypes.ALL)
                    .load(TargetOptions.request(
                                    request.runbook(),
                                    inventories,
                                    target.values(),
                                    request.limit(),
                                    List.copyOf(request.tags()))
                            .without(request.unreachable()));
            switch (loaded) {
                case Loaded.Ok ok -> {
                    terminal.problems(ok.warnings());
                    last = Optional.of(ok);
                }
                case Loaded.Failed failed
                when SourceRunbook.needed(request, failed).isPresent() -> last = failed.readable();
                case Loaded.Failed(var problems, var _) -> {
                    terminal.problems(problems);
                    return Optional.empty();
                }
            }
        }
        return last;
    }

    private ScheduledRun run(Loaded.Ok loaded) throws UsageError {
        return new ScheduledRun(
                schedule.name(ScheduledCall.name(
                        target.runbook(),
                        clusters != null
                                ? Optional.of(clusters)
                                : target.inventories().stream().findFirst())),
                loaded.runbook().name().replaceAll("\\s+", " "),
                ScheduledCall.absolute(ShippedFiles.program()),
                ScheduledCall.absolute(target.runbook()),
                target.inventories().stream().map(ScheduledCall::absolute).toList(),
                ScheduledCall.values(target.values(), loaded),
                ScheduledCall.options(target.request(), completeness.strict()),
                form.systemd ? schedule.systemdTimes() : schedule.times(),
                schedule.zone(),
                schedule.limit());
    }

    private Map<String, String> render(ScheduledRun run, List<String> each) throws InvalidSchedule {
        if (image != null) {
            return new KubernetesSchedule(run, image, each).render();
        }
        return form.systemd ? SystemdSchedule.render(run) : CronSchedule.render(run);
    }
}
