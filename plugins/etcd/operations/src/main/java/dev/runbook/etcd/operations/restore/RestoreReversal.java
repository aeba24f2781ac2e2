package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.reports.ProblemCodes;
import dev.runbook.engine.controller.revert.RunRepetition;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.etcd.cluster.checks.RestoreLossCheck;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds and checks the runs that revert a committed restore. The revert repeats the original run, with the same runbook
 * files and the recorded arguments, and only replaces the snapshot with the data from before the restore.
 */
public final class RestoreReversal {
    /** The inputs that the runbook need not declare: {@code allow}, and those for reading the retained data. */
    private static final Set<String> OTHER_INPUTS =
            Set.of(AllowedProblems.NAME, "survivor", "work_dir", "database_only");

    /** The accepted problems that a revert inherits. They describe the hosts, and accept no loss of data. */
    private static final Set<String> INHERITED_CODES = Set.of(
            "clock-skew",
            "certificate-expired",
            "cannot-restart",
            "kubelet-down",
            AllowedProblems.LOGIN_CLOSED,
            AllowedProblems.SUDO_IO_LOG);

    private static final String SKIP_HASH_INPUT = "skip_hash_check";
    private static final String USUAL_SNAPSHOT_INPUT = "snapshot";
    private static final String DATA_DIR_INPUT = "data_dir";

    private final Catalog catalog;
    private final RunStore store;
    private final PreviousRun earlier;
    private final RunRepetition repetition;
    private final RunRepetition.Inputs inputs;

    private RestoreReversal(Catalog catalog, RunStore store, RunRepetition repetition, RunRepetition.Inputs inputs) {
        this.catalog = catalog;
        this.store = store;
        this.earlier = repetition.earlier();
        this.repetition = repetition;
        this.inputs = inputs;
    }

    /**
     * Checks the runbook files and the inputs of a revert. Contacts no host and copies nothing.
     * @see RunRepetition#load
     */
    static Optional<RestoreReversal> prepare(
            Catalog catalog,
            RunStore store,
            PreviousRun earlier,
            RunbookLoadRequest given,
            List<String> derivedInputs,
            PlanListener listener)
            throws UsageException {
        var repetition = new RunRepetition(earlier, given, derivedInputs, describeAlternative(earlier, given));
        var inputs = repetition.load(catalog, OTHER_INPUTS, listener);
        if (inputs.isEmpty()) {
            return Optional.empty();
        }
        var reversal = new RestoreReversal(catalog, store, repetition, inputs.get())
                .withFormerDataDirectory()
                .withoutAcceptedLosses(ProblemCodes.loadDescriptions(catalog).stringPropertyNames());
        reversal.repetition.requireUnrecordedInputs(reversal.inputs, reversal.findSnapshotInput());
        return Optional.of(reversal);
    }

    /** A restore cannot use its {@code data_dir} a second time, so the revert returns to the former directory. */
    private RestoreReversal withFormerDataDirectory() throws UsageException {
        var former = ReplacedDataFinder.findFormerDataDirectories(earlier.plan());
        if (former.isEmpty() || inputs.given().contains(DATA_DIR_INPUT)) {
            return this;
        }
        if (!isDeclared(DATA_DIR_INPUT)) {
            throw repetition.createRefusal(
                    "the runbook restores into a directory that is now in use, and has no input named "
                            + DATA_DIR_INPUT,
                    "");
        }
        if (former.size() > 1) {
            throw repetition.createRefusal(
                    "the members had different data directories: " + String.join(", ", former),
                    "Set the input " + DATA_DIR_INPUT + " to an empty or absent directory.");
        }
        return withInput(DATA_DIR_INPUT + "=" + former.getFirst());
    }

    /**
     * The operator has accepted a loss for the data of the earlier run, and the revert replaces other data. An input of
     * any name accepts problems if it is a list of known codes.
     */
    private RestoreReversal withoutAcceptedLosses(Set<String> knownCodes) {
        var recorded = earlier.startEvent().call().inputs();
        var result = recorded.containsKey(SKIP_HASH_INPUT) ? withInput(SKIP_HASH_INPUT + "=false") : this;
        for (var input : inputs.declared()) {
            var codes = Stream.of(recorded.getOrDefault(input.name(), "").split("[\\[\\]\",]"))
                    .filter(code -> !code.isEmpty())
                    .toList();
            boolean isAllow = input.name().equals(AllowedProblems.NAME);
            boolean isList = input.type() == ValueType.STRING_LIST;
            if (codes.isEmpty() || !(isAllow || (isList && knownCodes.containsAll(codes)))) {
                continue;
            }
            var kept = codes.stream().filter(INHERITED_CODES::contains).toList();
            result = isAllow && inputs.given().contains(input.name())
                    ? result.withMoreCodes(kept)
                    : result.withInput(input.name() + "=" + String.join(",", kept));
        }
        return result;
    }

    /** The command that a refusal prints names only the new code, which must not replace the inherited codes. */
    private RestoreReversal withMoreCodes(List<String> inherited) {
        var codes = new LinkedHashSet<>(inherited);
        AllowedProblems.listCodes(repetition.given()).forEach(code -> codes.add(String.valueOf(code)));
        var given =
                repetition.given().with(new InputArgument(AllowedProblems.NAME + "=" + String.join(",", codes), "-e"));
        return new RestoreReversal(
                catalog,
                store,
                new RunRepetition(earlier, given, repetition.derivedInputs(), repetition.alternative()),
                inputs);
    }

    private RestoreReversal withInput(String input) {
        var derived = new ArrayList<>(repetition.derivedInputs());
        derived.add(input);
        return new RestoreReversal(
                catalog,
                store,
                new RunRepetition(earlier, repetition.given(), derived, repetition.alternative()),
                inputs);
    }

    /**
     * Returns the name of the input that took the snapshot, or else {@code snapshot}. The journal of a takeover has no
     * inputs, so in that case the only path input is accepted too.
     */
    public String findSnapshotInput() throws UsageException {
        var recorded = findInputWithSnapshot(
                earlier.plan(), earlier.startEvent().call().inputs());
        if (recorded.isPresent()) {
            return recorded.get();
        }
        if (isDeclared(USUAL_SNAPSHOT_INPUT)) {
            return USUAL_SNAPSHOT_INPUT;
        }
        var paths = inputs.declared().stream()
                .filter(input -> input.type() == ValueType.PATH)
                .toList();
        if (paths.size() != 1 || earlier.createCommandSuggester().findInputs().isPresent()) {
            throw repetition.createRefusal("the runbook has no input named " + USUAL_SNAPSHOT_INPUT, "");
        }
        return paths.getFirst().name();
    }

    /**
     * Returns a parameter of the restore that a revert must change but cannot, because no input sets the parameter.
     *
     * @param inputs the recorded inputs of the run, by name
     */
    public static Optional<String> findFixedParameter(RunPlan plan, Map<String, String> inputs) {
        if (findInputWithSnapshot(plan, inputs).isEmpty()) {
            return Optional.of(USUAL_SNAPSHOT_INPUT);
        }
        if (!ReplacedDataFinder.findFormerDataDirectories(plan).isEmpty() && !inputs.containsKey(DATA_DIR_INPUT)) {
            return Optional.of(DATA_DIR_INPUT);
        }
        return Optional.empty();
    }

    /** Returns the input whose value is the snapshot that the plan restores. */
    private static Optional<String> findInputWithSnapshot(RunPlan plan, Map<String, String> inputs) {
        var names = new TreeSet<>(inputs.keySet());
        var snapshots = listRestoredSnapshots(plan.steps());
        names.removeIf(name -> !snapshots.contains(inputs.get(name)));
        return names.contains(USUAL_SNAPSHOT_INPUT)
                ? Optional.of(USUAL_SNAPSHOT_INPUT)
                : names.stream().findFirst();
    }

    private boolean isDeclared(String name) {
        return inputs.declared().stream().anyMatch(input -> input.name().equals(name));
    }

    /** Returns whether the operator has chosen the snapshot to restore. */
    boolean isSnapshotGiven() throws UsageException {
        return inputs.given().contains(findSnapshotInput());
    }

    /** Rejects the inputs for reading retained data, for a revert that restores an existing snapshot. */
    void requireNoSalvageInputs() throws UsageException {
        for (var name : inputs.given()) {
            if (!isDeclared(name) && !name.equals(AllowedProblems.NAME)) {
                throw new UsageException("the input " + name + " has no effect, because this revert restores a snapshot"
                        + " and does not read the retained data directories; remove -e " + name);
            }
        }
    }

    /** Returns the request for the run that creates a snapshot from the retained data directories. */
    public RunbookLoadRequest buildSalvageRequest(Path salvageRunbook, Path target) {
        var values = new ArrayList<InputArgument>();
        if (earlier.createCommandSuggester().hasStepWithExecutionRole(ControlPlaneRoles.SWITCHES_MANIFESTS)) {
            values.add(new InputArgument("database_only=true", "revert"));
        }
        values.addAll(repetition.listGivenValues());
        listSalvageInputs(earlier, target).forEach(text -> values.add(new InputArgument(text, "revert")));
        return repetition.buildPreparationRequest(salvageRunbook, values);
    }

    private static List<String> listSalvageInputs(PreviousRun earlier, Path target) {
        var locations = ReplacedDataFinder.findReplacedData(earlier.plan()).entrySet().stream()
                .map(host -> host.getKey() + ":" + host.getValue().dataDirectory()
                        + host.getValue().walDirectory().map(wal -> ":" + wal).orElse(""))
                .toList();
        return List.of(
                "to=" + target,
                "copies_only=true",
                "data=" + JsonMapper.shared().writeValueAsString(locations));
    }

    /** Returns the request for the run that restores the snapshot that the operator has chosen. */
    RunbookLoadRequest buildRestoreRequest() {
        return repetition.buildRequest();
    }

    /** Returns the request for the run that restores the given snapshot. */
    public RunbookLoadRequest buildRestoreRequest(Path snapshot) throws UsageException {
        return buildRestoreRequest().with(new InputArgument(findSnapshotInput() + "=" + snapshot, "revert"));
    }

    /**
     * Checks the plan of the restore before it is shown. The plan must come from the recorded files, restore the
     * snapshot of the revert, and start the members afterwards. A forecast counts, so call {@link #findSkippedRestore} after the run.
     */
    public void requireRestoresSnapshot(PlanResult.PreparedPlan prepared) throws UsageException {
        repetition.requireRecordedFiles(prepared);
        var snapshot = prepared.call().inputs().getOrDefault(findSnapshotInput(), "");
        var plan = prepared.plan().withForecastSteps();
        var steps = PlanJournalConverter.toJournalRecord(plan, plan.run().planned())
                .plan()
                .steps();
        // A forecast has no start of the members if their stop depends on a result.
        boolean mayStartMembers = prepared.plan().forecast().isPresent() || startsMembers(steps);
        if (!restoresSnapshot(steps, snapshot) || !mayStartMembers) {
            throw repetition.createRefusal(
                    "the new plan does not restore " + snapshot + " on the members",
                    "Check the inputs and the conditions of the steps in "
                            + prepared.call().runbookFile() + ".");
        }
        requireOwnAcceptance(prepared.plan().warnings());
    }

    /** A runbook can also accept a loss with a literal code or through an input of another type. A revert inherits neither. */
    public void requireOwnAcceptance(List<Problem> warnings) throws UsageException {
        var given = repetition.given();
        var losses = warnings.stream()
                .filter(warning -> !AllowedProblems.listCodes(given).contains(warning.code())
                        && given.values().stream()
                                .noneMatch(value -> value.text().contains(warning.code()))
                        && isAcceptedLoss(warning.code()))
                .toList();
        if (!losses.isEmpty()) {
            var codes = losses.stream().map(Problem::code).distinct().toList();
            throw new UsageException("the revert of run " + earlier.runId()
                    + " does not inherit a loss that its runbook accepts: "
                    + String.join("; ", losses.stream().map(Problem::summary).toList())
                    + ".\nTo accept that loss for the revert, run "
                    + SuggestedCommand.repeatWith("allow=" + String.join(",", codes))
                            .inBackticks());
        }
    }

    /** A pod that runs twice is also a warning while the API is unavailable, and then needs no acceptance. */
    private boolean isAcceptedLoss(String code) {
        if (!code.equals(SingleWriterProbe.CODE)) {
            return code.equals(RecoverySource.DELETED_DATABASE_CODE) || code.equals(RestoreLossCheck.V2_CODE);
        }
        return new RunbookLoader(catalog)
                .validateRunbook(repetition.buildRequest()).loaded().stream()
                        .anyMatch(loaded -> loaded.selectedSteps().stream()
                                .anyMatch(step -> step.call()
                                        .resolvePreconditionsAndEffects(loaded.inputs())
                                        .sets()
                                        .contains(new AcceptedProblem(code))));
    }

    /** Returns an error if the successful run of the revert has not restored the snapshot, although its forecast did. */
    public Optional<String> findSkippedRestore(String run) throws UsageException, IOException {
        var finished = PreviousRun.of(run, store.readEventsBeforeCorruption(run));
        var snapshot = finished.startEvent().call().inputs().getOrDefault(findSnapshotInput(), "");
        var plan = finished.plan();
        if (plan.stages().size() == 1 || (restoresSnapshot(plan.steps(), snapshot) && startsMembers(plan.steps()))) {
            return Optional.empty();
        }
        return Optional.of("Run " + earlier.runId() + " is not reverted, because run " + run
                + " has skipped the restore of " + snapshot + ".\n" + repetition.alternative());
    }

    private static boolean restoresSnapshot(List<RunPlan.Step> steps, String snapshot) {
        return listRestoredSnapshots(steps).equals(Set.of(snapshot));
    }

    /** Returns the files on the controller that the steps restore, as their parameters name them. */
    private static Set<String> listRestoredSnapshots(List<RunPlan.Step> steps) {
        var uploads = new HashMap<String, String>();
        var snapshots = new HashSet<String>();
        for (var action : steps.stream().flatMap(RunPlan.Step::streamActions).toList()) {
            if (action instanceof TransferAction.SendFile send) {
                uploads.put(send.path(), send.source().toString());
            } else if (action instanceof RestoreSnapshot restore) {
                snapshots.add(restore.origin().orElse(uploads.getOrDefault(restore.snapshot(), restore.snapshot())));
            }
        }
        return snapshots;
    }

    private static boolean startsMembers(List<RunPlan.Step> steps) {
        return steps.stream()
                .dropWhile(step -> !step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                .filter(step -> step.roles().contains(StepExecutionRole.STARTS_MEMBERS))
                .anyMatch(step -> step.streamActions().findAny().isPresent());
    }

    /** Explains how to get the data back without the original runbook. */
    public static String describeAlternative(PreviousRun earlier, RunbookLoadRequest given) {
        return "To restore the previous data with the shipped runbooks instead, run:\n  "
                + String.join("\n  ", listAlternativeCommands(earlier, command -> addTarget(command, given)));
    }

    /** Returns the commands that get the data back. {@code target} adds the options that select the hosts. */
    public static List<String> listAlternativeCommands(PreviousRun earlier, UnaryOperator<SuggestedCommand> target) {
        var history = earlier.createCommandSuggester();

        var commands = new ArrayList<String>();
        var snapshot = resolveSafetySnapshot(earlier);
        if (!ReplacedDataFinder.findReplacedData(earlier.plan()).isEmpty()) {
            snapshot = Path.of("before-" + earlier.runId() + ".db");
            commands.add(target.apply(SuggestedCommand.of("apply", "salvage"))
                    .withInputs(listSalvageInputs(earlier, snapshot))
                    .inBackticks());
        }
        var restore = history.hasStepWithExecutionRole(ControlPlaneRoles.SWITCHES_MANIFESTS)
                ? target.apply(SuggestedCommand.of("apply", "restore-before-upgrade"))
                        .withInputs("snapshot=" + snapshot, "manifests=" + earlier.runId())
                : target.apply(SuggestedCommand.of("apply", "restore")).withInputs("snapshot=" + snapshot);
        commands.add(restore.inBackticks());
        return commands;
    }

    private static SuggestedCommand addTarget(SuggestedCommand command, RunbookLoadRequest given) {
        return command.withInventories(
                        given.inventories().stream().map(Path::toString).toList())
                .withUnreachable(given.unreachable().stream().toList());
    }

    /** Returns the path of the snapshot that a run took before its changes. The file may not exist. */
    public static Path resolveSafetySnapshot(PreviousRun run) {
        return Path.of(run.startEvent().call().artifacts()).resolve("snapshot.db");
    }
}
