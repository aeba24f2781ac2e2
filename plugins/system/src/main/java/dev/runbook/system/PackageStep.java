package dev.runbook.system;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.OneOrMany;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Installs, upgrades and removes packages. See docs/reference/system-steps.md. */
public final class PackageStep extends SystemChangeStep<PackageStep.Parameters> {
    /** A name cannot end with a hyphen, because apt would remove that package. */
    private static final Pattern PACKAGE = Pattern.compile(
            "\\w[\\w.+:~^-]*(?<!-)(=[\\w.+:~^*-]+(?<!-)|>=\\d[\\w.+:~-]*(?<!-))?|/[\\w./+:~%^@-]+\\.(deb|rpm)");

    public enum State {
        PRESENT,
        LATEST,
        ABSENT
    }

    public enum Upgrade {
        SAFE,
        DIST
    }

    public enum Manager {
        AUTO,
        APT,
        DNF
    }

    public record Parameters(
            @Doc("The packages, each as NAME, as NAME=VERSION, or as the absolute path of a package file"
                    + " on the host. A version may contain `*`. Required, except with `upgrade` or `autoremove`.")
            @OneOrMany
            Optional<List<String>> name,

            @Doc("Desired state: present, latest or absent.") @Default("present")
            State state,

            @Doc("Whether to update the package lists before a package is looked up.") @Default("false")
            boolean updateCache,

            @Doc("Upgrades all packages with apt. `safe` never removes a package, and `dist` may do so.")
            Optional<Upgrade> upgrade,

            @Doc("Whether apt also removes the dependencies that no package needs any more.") @Default("false")
            boolean autoremove,

            @Doc("The release from which apt prefers to install, such as bookworm-backports.")
            Optional<String> defaultRelease,

            @Doc("Whether apt skips the packages that are not installed.") @Default("false")
            boolean onlyUpgrade,

            @Doc("Whether the step fails if apt would remove a package.") @Default("false")
            boolean failOnAutoremove,

            @Doc("Whether apt may install a package whose signature it cannot verify.") @Default("false")
            boolean allowUnauthenticated,

            @Doc("Whether to install recommended packages, which dnf calls weak dependencies. By default, the"
                    + " configuration of the host decides.")
            Optional<Boolean> installRecommends,

            @Doc("Whether a package may be replaced with an older version.") @Default("false")
            boolean allowDowngrade,

            @Doc("Whether apt may change a held package. The package stays held.") @Default("false")
            boolean allowChangeHeldPackages,

            @Doc("Whether apt also deletes the configuration and the data of a removed package. Needs"
                    + " `irreversible: true`.")
            @Default("false")
            boolean purge,

            @Doc(IRREVERSIBLE_DOC + "Needed to replace or remove a version that is no longer available.")
            @Default("false")
            boolean irreversible,

            @Doc("Whether to start the enabled services of newly installed packages, as apt does by default.")
            @Default("false")
            boolean startServices,

            @Doc("The package manager: auto, apt or dnf.") @Default("auto")
            Manager use) {
        public Parameters {
            if (name.isEmpty() && upgrade.isEmpty() && !autoremove) {
                throw new IllegalArgumentException(
                        "`name` is required. To update the package lists, set `update_cache: true`"
                                + " on the steps that install packages");
            }
            if (upgrade.isPresent() && !name.orElse(List.of()).isEmpty()) {
                throw new IllegalArgumentException("specify at most one of `name` and `upgrade`");
            }
            for (var each : name.orElse(List.of())) {
                if (!PACKAGE.matcher(each).matches()) {
                    throw new IllegalArgumentException("\"" + each
                            + "\" is not a package; write NAME, NAME=VERSION or the absolute path of a .deb or"
                            + " .rpm file, and use a list for several packages");
                }
                if (((each.startsWith("/") || each.contains(">=")) && state != State.PRESENT)
                        || (each.contains("=") && state == State.LATEST)) {
                    throw new IllegalArgumentException(
                            "\"" + each + "\" needs `state: present`; otherwise write only the name of the package");
                }
            }
            if (purge && !((state == State.ABSENT || autoremove) && irreversible)) {
                throw new IllegalArgumentException(
                        "`purge` needs `state: absent` and `irreversible: true`, because a package may delete its data"
                                + " when it is purged");
            }
        }

        /** Returns the packages. The list may be empty, as the variables of roles often are. */
        List<String> packages() {
            return name.orElse(List.of());
        }

        /** Returns whether the step concerns no package. */
        public boolean isEmpty() {
            return packages().isEmpty() && findGlobalCommand().isEmpty();
        }

        /** Returns the command of apt-get for a step that acts on all packages. */
        Optional<String> findGlobalCommand() {
            if (upgrade.isPresent()) {
                return Optional.of(upgrade.get() == Upgrade.DIST ? "dist-upgrade" : "upgrade");
            }
            return autoremove && packages().isEmpty() ? Optional.of("autoremove") : Optional.empty();
        }
    }

    public PackageStep() {
        super(
                "package",
                Parameters.class,
                "Installs, upgrades or removes packages with apt or dnf, without starting or restarting their"
                        + " services. A rollback restores the previous versions, their configuration and the accounts.");
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return parameters.isEmpty()
                ? StepPlan.PlannedActions.noOp("the list of packages is empty")
                : super.plan(parameters, context);
    }

    @Override
    SystemChange toChange(Parameters parameters, String host, Facts facts) {
        var verb = switch (parameters.state()) {
            case PRESENT -> "install ";
            case LATEST -> "install the latest version of ";
            case ABSENT -> parameters.purge() ? "purge " : "remove ";
        };
        var description = verb + String.join(", ", parameters.packages());
        if (parameters.findGlobalCommand().isPresent()) {
            description = parameters.upgrade().isPresent() ? "upgrade all packages" : "remove the unused packages";
        }
        return SystemChange.of(
                        SystemChange.Kind.PACKAGE,
                        description,
                        String.join(" ", parameters.packages()),
                        parameters.state())
                .with("use", SystemChange.toWord(parameters.use()))
                .with("critical_units", String.join(" ", facts.listCriticalUnits(host)))
                .withOptional("install_recommends", parameters.installRecommends())
                .withOptional("global_command", parameters.findGlobalCommand())
                .withOptional("default_release", parameters.defaultRelease())
                .withFlag("autoremove", parameters.autoremove())
                .withFlag("only_upgrade", parameters.onlyUpgrade())
                .withFlag("fail_on_autoremove", parameters.failOnAutoremove())
                .withFlag("allow_unauthenticated", parameters.allowUnauthenticated())
                .withFlag("update_cache", parameters.updateCache())
                .withFlag("allow_downgrade", parameters.allowDowngrade())
                .withFlag("allow_change_held_packages", parameters.allowChangeHeldPackages())
                .withFlag("start_services", parameters.startServices())
                .withFlag("purge", parameters.purge())
                .withFlag("irreversible", parameters.irreversible());
    }

    /** Any file may belong to a repository, or be the package to install. */
    @Override
    boolean isAffectedBy(Parameters parameters, String path) {
        return parameters.state() == State.LATEST
                || parameters.findGlobalCommand().isPresent()
                || parameters.packages().stream().anyMatch(name -> name.startsWith("/") || name.contains("*"));
    }
}
