package dev.runbook.steps.renewcertificates;

import dev.runbook.facts.CertificateFile;
import dev.runbook.model.Problem;
import dev.runbook.model.action.FileAction;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.Output;
import dev.runbook.step.Renewal;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.ValueType;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.RunFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Replaces certificates by the same ones for a later time. It asks no member and no API server, so it works when all have expired. */
public final class RenewCertificates extends NamedStepType<RenewCertificates.Parameters> {
    /** Fields of the step. */
    public record Parameters(
            @Doc("Days that a renewed certificate is valid, 1 to 36500.") @Default("365")
            int days,

            @Doc("Renew those that expire within so many days; 0 for all that would last longer then.") @Default("0")
            int withinDays,

            @Doc("Private keys of authorities on this machine, in PEM without a password, where no host has them.")
            List<Path> authorityKeys,

            @Doc("Files that stay as they are, such as those of a public authority.")
            List<String> except) {
        public Parameters {
            if (days < 1 || days > 36_500 || withinDays < 0 || withinDays > days) {
                throw new IllegalArgumentException("days is 1 to 36500, and within_days 0 to days");
            }
        }

        Renewal renewal() {
            return new Renewal(
                    Duration.ofDays(days), Duration.ofDays(withinDays == 0 ? days : withinDays), authorityKeys);
        }
    }

    public RenewCertificates() {
        super(
                "renew-certificates",
                Parameters.class,
                "Signs the certificates of the control plane anew, those in kubeconfigs too, with the same names and"
                        + " private keys. It restarts nothing, and retains the old files.");
    }

    @Override
    public Optional<Renewal> renewal(Parameters parameters) {
        return Optional.of(parameters.renewal());
    }

    @Override
    public List<Output> outputs() {
        return List.of(
                new Output("renewed", ValueType.BOOL, "Whether any of this host is."),
                new Output(
                        "outage", ValueType.BOOL, "Whether some have expired, and not all members are seen to serve."));
    }

    @Override
    public List<Problem> fileProblems(Parameters parameters, Snapshots snapshots, LocalFiles files) {
        return parameters.authorityKeys().stream()
                .filter(key -> files.read(key).isEmpty())
                .map(key -> Problem.ofCall(
                        "no-such-file", key + " does not exist or cannot be read", "correct authority_keys"))
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var unknown = new ArrayList<>(parameters.except());
        context.cluster().forSteps().certificates().forEach(file -> unknown.remove(file.path()));
        if (!unknown.isEmpty()) {
            return StepPlan.Refused.because(Problem.ofCall(
                    "no-such-file",
                    "no host has a certificate in " + String.join(", ", unknown),
                    "name it as `runbook inventory certificates` does, which follows symbolic links"));
        }
        var now = context.run().planned();
        var all = context.cluster().forSteps().certificates().stream()
                .filter(file -> !parameters.except().contains(file.path()))
                .toList();
        var own =
                all.stream().filter(file -> file.host().equals(context.host())).toList();
        var problems = own.stream()
                .flatMap(file -> problem(file, own, parameters.renewal(), now).stream())
                .toList();
        if (problems.stream().anyMatch(Problem::isError)) {
            return new StepPlan.Refused(problems);
        }
        var actions = new Actions(context.state());
        var renewed = own.stream().filter(file -> file.renewal().isPresent()).toList();
        for (int number = 0; number < renewed.size(); number++) {
            var file = renewed.get(number);
            var folder =
                    RunFolder.parent(file.path()) + "/.runbook-" + context.run().id();
            // A kubeconfig may have several.
            var copy = folder + "/" + RunFolder.name(file.path())
                    + (actions.state().present(file.path()) ? "." + number : "");
            RunFolder.ensure(actions, folder);
            actions.add(new FileAction.CopyReplacing(
                    file.path(), copy, file.written(), file.renewal().orElseThrow()));
            actions.add(new FileAction.PlaceFile(copy, file.path(), copy + ".before"));
        }
        boolean outage = context.cluster().forSteps().renewsExpired(now)
                && context.cluster()
                                .answers()
                                .filter(answer -> answer.leaderId().isPresent())
                                .count()
                        < context.cluster().members().size();
        var note = renewed.isEmpty()
                ? "none of " + own.size() + " certificates is due"
                : renewed.size() + " certificates last until "
                        + now.plus(parameters.renewal().life()).truncatedTo(ChronoUnit.SECONDS);
        return new StepPlan.Planned(
                actions.list(),
                Map.of("renewed", !renewed.isEmpty(), "outage", outage),
                List.of(note),
                List.of(),
                problems,
                false);
    }

    private static Optional<Problem> problem(
            CertificateFile file, List<CertificateFile> own, Renewal wanted, Instant now) {
        if (wanted.isDue(file, now) && file.renewal().isEmpty()) {
            return Optional.of(Problem.on(
                    file.host(),
                    "no-authority-key",
                    "no host has the key of " + file.issuer() + ", which signed " + file.path(),
                    "give it with -e authority_keys=FILE, in PEM without a password; or leave the certificate out with"
                            + " -e except="
                            + file.path()));
        }
        // A bundle keeps authorities that have been replaced.
        boolean inUse = file.authority()
                && own.stream()
                        .anyMatch(other -> !other.authority() && other.issuer().equals(file.subject()))
                && own.stream()
                        .noneMatch(other -> other.subject().equals(file.subject())
                                && other.notAfter().isAfter(file.notAfter()));
        return inUse && file.notAfter().isBefore(now.plus(wanted.life()))
                ? Optional.of(
                        file.notAfter().isBefore(now)
                                ? file.endOfAuthority()
                                : file.endOfAuthority().asWarning())
                : Optional.empty();
    }
}
