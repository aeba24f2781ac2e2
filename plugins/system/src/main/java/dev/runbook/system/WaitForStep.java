package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Waits until a condition on the host is met or the deadline passes. */
public final class WaitForStep extends AbstractStepType<WaitForStep.Parameters> {
    /**
     * The parameters of the wait-for step. Exactly one of {@code path}, {@code unit}, {@code url} and {@code command}
     * must be set.
     */
    public record Parameters(
            @Doc("A path on the host to wait for.") Optional<String> path,

            @Doc("The state of the path to wait for: present or absent.") @Default("present")
            ExpectedPathState state,

            @Doc("A systemd unit that must become active.") Optional<String> unit,

            @Doc("An http or https URL that must return status 200. The request is sent from the host, which needs curl"
                    + " for an http URL.")
            Optional<String> url,

            @Doc("CA certificate file on the host that is used to verify the server at `url`. Defaults to the"
                    + " kubeadm CA, /etc/kubernetes/pki/ca.crt, rather than the system trust store.")
            Optional<String> caFile,

            @Doc("A command that must exit with status 0.") List<String> command,

            @Doc("Seconds to wait before the first check.") @Default("0")
            int initialDelay) {
        public Parameters {
            long conditionCount = Stream.of(path.isPresent(), unit.isPresent(), url.isPresent(), !command.isEmpty())
                    .filter(isSet -> isSet)
                    .count();
            if (conditionCount != 1) {
                throw new IllegalArgumentException(
                        "exactly one of `path`, `unit`, `url` or `command` must be specified");
            }
            url.ifPresent(text -> {
                // Credentials in the URL would appear in the plan, the journal and error messages.
                if (text.matches("[^/]*//[^/?#]*@.*")) {
                    throw new IllegalArgumentException(
                            "url must not contain credentials; use a `uri` step with `retries` and a secret input");
                }
                if (text.matches("[^/]*//[^/?#]*_.*")) {
                    throw new IllegalArgumentException(
                            "the host name in url must not contain an underscore; use a `uri` step with `retries`");
                }
                var address = URI.create(text);
                if (!text.matches("https?://.+") || address.getHost() == null) {
                    throw new IllegalArgumentException(
                            "url must have the form http[s]://host[:port]/path, but is " + text);
                }
            });
        }
    }

    public enum ExpectedPathState {
        PRESENT,
        ABSENT
    }

    public WaitForStep() {
        super(
                "wait-for",
                Parameters.class,
                "Waits for a path, a systemd unit, a URL or a command. The step timeout limits the wait (default 2m).");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.CHECKS);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var actions = new ArrayList<Action>();
        addDelay(actions, parameters.initialDelay());
        actions.add(new WaitForProbeAction(
                createProbe(parameters),
                context.timeoutOrDefault(Duration.ofMinutes(2)),
                ActionExecutionPhase.FORWARD));
        return StepPlan.PlannedActions.of(actions);
    }

    static void addDelay(List<Action> actions, int seconds) {
        if (seconds > 0) {
            actions.add(new RunCommandAction(
                    List.of("sleep", Integer.toString(seconds)),
                    Optional.empty(),
                    Duration.ofSeconds(seconds).plusMinutes(1),
                    new RunCommandAction.CommandSideEffect.NoSideEffect()));
        }
    }

    private static Probe createProbe(Parameters parameters) {
        if (parameters.path().isPresent()) {
            return switch (parameters.state()) {
                case PRESENT -> new Probe.PathExistsProbe(parameters.path().get());
                case ABSENT -> new Probe.PathAbsentProbe(parameters.path().get());
            };
        }
        if (parameters.unit().isPresent()) {
            return new Probe.SystemdUnitActiveProbe(parameters.unit().get());
        }
        if (parameters.url().isPresent()) {
            var url = URI.create(parameters.url().get());
            if ("http".equals(url.getScheme())) {
                return new HttpProbe(url.toString());
            }
            return new Probe.HttpsHealthProbe(
                    UrlHostFormatter.stripBrackets(url.getHost()),
                    url.getPort() < 0 ? 443 : url.getPort(),
                    (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()),
                    Optional.of(parameters.caFile().orElse("/etc/kubernetes/pki/ca.crt")));
        }
        return new Probe.ExecProbe(parameters.command());
    }

    @Override
    public boolean canContinueAfterFailure(RawStepParameter parameters) {
        return true;
    }
}
