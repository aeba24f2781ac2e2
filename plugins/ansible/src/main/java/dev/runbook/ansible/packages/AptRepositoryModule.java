package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.LineInFileStep;
import dev.runbook.system.ListUpdateStep;
import dev.runbook.system.PackageStep;
import dev.runbook.system.Presence;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The module {@code apt_repository}. It looks for the source in all lists of apt. A new source goes into the file whose
 * name Ansible derives.
 */
public final class AptRepositoryModule extends StepModule<LineInFileStep.Parameters> {
    private static final Script SCRIPT = new Script(AptRepositoryModule.class, "sources");

    private static final SourceListsStep LISTS = new SourceListsStep();

    public AptRepositoryModule() {
        super(new LineInFileStep(), "apt_repository");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        var line = normalize(arguments.takeText("repo"));
        if (!line.matches("deb(-src)? .*")) {
            throw new IllegalArgumentException("`repo` must be a line of sources.list. A PPA is not supported");
        }
        var address = line.replaceAll("\\[[^]]+]|\\w+://", "")
                .strip()
                .split(" +", -1)[1]
                .replaceFirst(".*@", "");
        var name = arguments.takeText(
                "filename", address.replaceAll("[^a-zA-Z0-9]+", " ").strip().replace(' ', '_'));
        arguments
                .ignore("update_cache", "update-cache", "validate_certs", "install_python_apt", "codename")
                .ignore("update_cache_retries", "update_cache_retry_max_delay")
                .put("path", "/etc/apt/sources.list.d/" + name + ".list")
                .put("line", line)
                .put("create", true);
        if (!"absent".equals(arguments.values().get("state"))) {
            arguments.values().putIfAbsent("mode", "0644");
        }
    }

    private static String normalize(String source) {
        return source.replaceFirst("#.*", "").strip().replaceAll("\\s+", " ");
    }

    /** Returns the output of sources.sh, or empty if the search would put a secret into the arguments of a command. */
    private static Optional<String> searchExistingSources(ModuleContext context) {
        if (!(context.givenArguments().get("repo") instanceof String source)
                || context.isPrivate()
                || context.keywords().hasNoLog()) {
            return Optional.empty();
        }
        return Optional.of(context.host()
                .inspect(
                        "the lists of apt that have the repository",
                        ModuleHost.createScript(SCRIPT.text(), SCRIPT.name(), normalize(source), "/etc/apt")));
    }

    /** A private source is edited only in its own list, so no other list may have it. Only names of servers leave the host. */
    private static void requireNoOtherList(LineInFileStep.Parameters parameters, ModuleContext context) {
        var source = context.givenArguments().getOrDefault("repo", "");
        var servers = context.host()
                .inspect(
                        "the servers in the lists of apt",
                        ModuleHost.createScript(SCRIPT.text(), SCRIPT.name(), "", "/etc/apt"));
        for (var line : servers.lines().toList()) {
            var words = line.split(" ", 2);
            if (!words[1].equals(parameters.path())
                    && context.evaluate("server in source", Map.of("server", words[0], "source", source))
                            .equals(true)) {
                throw context.unsupported(
                        "a private source that may also be in " + words[1],
                        "set `filename` to that list, or move the login to /etc/apt/auth.conf.d");
            }
        }
    }

    @Override
    public ModuleCall call(LineInFileStep.Parameters parameters, ModuleContext context) {
        var matches = searchExistingSources(context).orElse(null);
        if (matches == null) {
            requireNoOtherList(parameters, context);
            matches = "";
        }
        boolean isPresent = parameters.state() == Presence.PRESENT;
        var step = (ModuleCall.Step) super.call(parameters, context);
        boolean changes = isPresent;
        if (!matches.isBlank()) {
            var edits = SourceListsStep.Parameters.of(
                    parameters.line().orElseThrow().toString(), isPresent, matches);
            changes = !edits.paths().isEmpty();
            step = ModuleCall.step(LISTS, edits).reporting(step.report()).writingTo("/etc/apt");
        }
        if (!changes || !updatesLists(context)) {
            return step;
        }
        context.arguments().flags().add(PackageModule.LISTS_UPDATED + 0);
        return step.plannedBy(new ListUpdateStep<>(
                step.type(),
                PackageStep.Manager.APT,
                Duration.ZERO,
                ListUpdateStep.Timing.LAST,
                PackageEnvironment.listAssignments(context)));
    }

    private static boolean updatesLists(ModuleContext context) {
        var given = context.givenArguments();
        return ModuleArguments.parseBoolean(
                        given.getOrDefault("update_cache", given.getOrDefault("update-cache", true)))
                .orElse(true);
    }

    @Override
    protected Optional<String> findDestination(LineInFileStep.Parameters parameters) {
        return Optional.of(parameters.path());
    }

    @Override
    protected StepReport createReport(LineInFileStep.Parameters parameters, ModuleContext context) {
        var given = context.givenArguments();
        var report = new ModuleReport(context, "") {
            @Override
            public void addFields(Ending ending, Map<Object, Object> result) {
                if (ending.hasFailed()
                        && context.handlesFailure()
                        && parameters.state() == Presence.PRESENT
                        && updatesLists(context)) {
                    throw context.unsupported(
                            "continuing after this failure, which may leave the new source in place,",
                            "set `update_cache: false`, and update the lists with `apt`");
                }
                super.addFields(ending, result);
            }
        };
        return report.with("repo", given.getOrDefault("repo", ""))
                .with("state", given.getOrDefault("state", "present"));
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .limits(
                        "repo codename validate_certs",
                        "a PPA is refused, because its key would come from Launchpad without a review. Use "
                                + "`deb822_repository` with the URL and the key")
                .differsHarmlessly(
                        "update_cache_retries update_cache_retry_max_delay",
                        "has no effect. Use `retries`",
                        SharedNotes.FAILS_INSTEAD)
                .warnsIf(
                        Tasks.has("state", "absent")
                                .and(context -> !searchExistingSources(context)
                                                .orElse("")
                                                .isBlank()
                                        || !context.host().isUpToDate()),
                        "state",
                        "a list stays as an empty file after its last source is removed",
                        "remove the file with `file`")
                .limits(
                        "repo",
                        "with a secret or `no_log`, the task is refused if another list than its own has a source on the same server")
                .differsHarmlessly(
                        "update_cache",
                        "a playbook cannot ignore or rescue a failed update for a new source, which Ansible would remove again",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly("install_python_apt", "has no effect", "hosts need no Python")
                .returns("repo state", ModuleReference.ALWAYS)
                .lacks(
                        "sources_added sources_removed",
                        "the step does not record the files that it edits. Set `filename` to know the path of a new source");
    }
}
