package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.StepModule;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.system.ListUpdateStep;
import dev.runbook.system.PackageStep;
import dev.runbook.system.PackageTaskStep;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The module {@code package}, and the arguments that the modules of the single package managers share with it. */
public class PackageModule extends StepModule<PackageStep.Parameters> {
    /** Starts the flag of a host whose package lists a task updates. The age in seconds above which it does so follows. */
    static final String LISTS_UPDATED = "package lists updated after ";

    /** The differences that the modules share. */
    static final ModuleReference REFERENCE = ModuleReference.EMPTY
            .warnsIf(
                    ModuleReference.Difference.REPORTED_ELSEWHERE,
                    "state",
                    "an upgrade does not restart etcd, the API server or their container runtime, and does not run needrestart",
                    "")
            .differsHarmlessly(
                    "state",
                    "a failed restart after an upgrade always fails the task, although the scripts of some packages ignore it",
                    "the task says which service has failed")
            .differsHarmlessly(
                    "state",
                    "a restart counts even under a false condition in the script of an RPM, or of a package that calls systemctl by its path",
                    "the plan lists the running services of the package, and the result names each restart")
            .refusesIf(
                    PackageEnvironment::omitsRelevantVariable,
                    "environment",
                    "the package manager does not get a proxy with a login or a secret, or a variable that changes its work, such as `APT_CONFIG`, `RUNLEVEL` or `TMPDIR`",
                    "remove the variable from this task. Configure such a proxy in /etc/apt/apt.conf.d or /etc/dnf/dnf.conf")
            .limits(
                    "stdout stderr",
                    "the output of the package manager is not recorded, so only `debug` can name it, in `var` or in the first expression of `msg`");

    private static final PackageTaskStep STEP = new PackageTaskStep();

    private static final StepReport REPORT = new StepReport() {
        @Override
        public List<String> listUnavailableFields() {
            return List.of("stdout", "stdout_lines", "stderr", "stderr_lines");
        }
    };

    public PackageModule() {
        this("package");
    }

    PackageModule(String... names) {
        super(PackageTaskStep.PACKAGES, names);
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments
                .alias("name", "pkg", "package", "deb")
                .alias("update_cache", "update-cache", "expire-cache")
                .alias("install_recommends", "install-recommends", "install_weak_deps")
                .alias("default_release", "default-release")
                .alias("allow_downgrade", "allow-downgrade", "allow_downgrades", "allow-downgrades")
                .alias("allow_unauthenticated", "allow-unauthenticated")
                .ignore("auto_install_module_deps", "autoclean", "clean", "use_backend")
                .ignore("force_apt_get", "lock_timeout", "update_cache_retries", "update_cache_retry_max_delay")
                .ignoreIf("default_release", "")
                .ignoreIf("enablerepo", "")
                .ignoreIf("upgrade", "false", "no")
                .ignoreIf("dpkg_options", "force-confdef,force-confold", "force-confold,force-confdef");
        if (arguments.takeFlag("force", false)) {
            // apt-get(8) names these options as the replacement of --force-yes.
            arguments
                    .put("allow_downgrade", true)
                    .put("allow_change_held_packages", true)
                    .put("allow_unauthenticated", true);
        }
        findMaxListAge(context).ifPresent(age -> arguments.flags().add(LISTS_UPDATED + age.toSeconds()));
        if (!context.moduleName().equals("package")) {
            arguments.values().putIfAbsent("use", context.moduleName().equals("apt") ? "apt" : "dnf");
        }
        var state = arguments.ignore("update_cache", "cache_valid_time").takeText("state", "present");
        if (state.equals("latest")
                && String.valueOf(arguments.values().get("name")).matches("\\*|\\[\\*]")) {
            arguments.ignore("name").put("upgrade", "safe");
        }
        var upgrade = arguments.take("upgrade").map(Object::toString);
        upgrade.ifPresent(mode -> arguments.put(
                "upgrade", Map.of("true", "safe", "yes", "safe", "full", "dist").getOrDefault(mode, mode)));
        boolean hasPackages = upgrade.isPresent()
                || !String.valueOf(arguments.values().getOrDefault("name", "")).matches("|\\[]");
        // Without packages, Ansible ends the task after it has updated the lists or cleaned the cache.
        boolean endsEarly = findMaxListAge(context).isPresent()
                || Tasks.enables("autoclean", "clean").test(context);
        boolean autoremoves = arguments.takeFlag("autoremove", false) && (hasPackages || !endsEarly);
        boolean onlyAutoremoves = autoremoves && !hasPackages;
        boolean purges = arguments.takeFlag("purge", false) && (onlyAutoremoves || state.matches("absent|removed"));
        // Repositories drop superseded versions, so most hosts cannot obtain what the undo of such a task needs.
        boolean isIrreversible = arguments.takeFlag("irreversible", purges || upgrade.isPresent() || onlyAutoremoves);
        arguments
                .put(
                        "state",
                        Map.of("installed", "present", "removed", "absent").getOrDefault(state, state))
                .put("purge", purges)
                .put("autoremove", autoremoves)
                .put("irreversible", isIrreversible)
                // invoke-rc.d(8) runs the action for these statuses of the policy.
                .put(
                        "start_services",
                        arguments.take("policy_rc_d").orElse(0).toString().matches("0|104"));
        var names = arguments.take("name").orElse(List.of());
        arguments.put(
                "name",
                names instanceof String text
                        ? Stream.of(text.split(",", -1))
                                .map(String::strip)
                                .filter(name -> !name.isEmpty())
                                .toList()
                        : names);
    }

    /** Returns the age above which the task updates the package lists, or empty if it never does. */
    private static Optional<Duration> findMaxListAge(ModuleContext context) {
        var seconds = String.valueOf(context.givenArguments().get("cache_valid_time"));
        if (seconds.matches("0*[1-9]\\d{0,9}")) {
            return Optional.of(Duration.ofSeconds(Long.parseLong(seconds)));
        }
        return Tasks.enables("update_cache", "update-cache", "expire-cache").test(context)
                ? Optional.of(Duration.ZERO)
                : Optional.empty();
    }

    @Override
    public ModuleCall call(PackageStep.Parameters packages, ModuleContext context) {
        var maxAge = context.arguments().flags().stream()
                .filter(flag -> flag.startsWith(LISTS_UPDATED))
                .map(flag -> Duration.ofSeconds(Long.parseLong(flag.substring(LISTS_UPDATED.length()))))
                .min(Comparator.naturalOrder());
        var environment = PackageEnvironment.listAssignments(context);
        var step = ModuleCall.step(STEP, new PackageTaskStep.Parameters(packages, maxAge, environment))
                .reporting(REPORT);
        // Ansible's dnf never reports the update as a change.
        var timing = packages.isEmpty() && packages.use() != PackageStep.Manager.DNF
                ? ListUpdateStep.Timing.ALONE
                : ListUpdateStep.Timing.FIRST;
        return findMaxListAge(context)
                .map(age -> step.plannedBy(new ListUpdateStep<>(STEP, packages.use(), age, timing, environment)))
                .orElse(step);
    }

    @Override
    public boolean mayLackUndo(Set<String> argumentNames) {
        return !Collections.disjoint(argumentNames, List.of("purge", "upgrade", "autoremove", ModuleSyntax.FREE_FORM));
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE;
    }

    @Override
    public StepReport reportTypedStep(Supplier<RawStepParameter> parameters) {
        return REPORT;
    }

    @Override
    public Set<String> listDelegates(String calledName) {
        return calledName.equals("package") ? Set.of("apt", "dnf", "dnf5", "yum") : Set.of();
    }
}
