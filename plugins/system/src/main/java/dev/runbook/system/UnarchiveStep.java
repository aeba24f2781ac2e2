package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.ExtractionOptions;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.Checksum;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.SourcePath;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FilePlanner;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.OneOrMany;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Extracts an archive on a host. */
public final class UnarchiveStep extends AbstractStepType<UnarchiveStep.Parameters> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);
    private static final String MISSING_SOURCE_HINT =
            "correct `src`, or set `remote_src: true` if the archive is on the host";

    /** The parameters of the unarchive step, which are named as in Ansible. */
    public record Parameters(
            @Doc("The zip or tar archive on the controller. A relative path starts in the directory of the runbook.")
            @RelativeToRunbook
            SourcePath src,

            @Doc("Absolute path of an existing directory on the host. Its own owner and mode never change.")
            String dest,

            @Doc(
                    "Whether `src` is an absolute path on the host, which an earlier step may create, or a URL that the host downloads.")
            @Default("false")
            boolean remoteSrc,

            @Doc("Absolute path on the host. If that path exists, the step does nothing.")
            Optional<String> creates,

            @Doc("The members to extract, as the archive names them. By default, all members are extracted.") @OneOrMany
            List<String> include,

            @Doc("Patterns of the members to leave out.") @OneOrMany
            List<String> exclude,

            @Doc("Options of tar, such as `--strip-components=1` or `--no-same-owner`, or `-j` for unzip.") @OneOrMany
            List<String> extraOpts,

            @Doc("Whether to leave an existing file as it is if that file is newer than the file in the archive.")
            @Default("false")
            boolean keepNewer,

            @Doc("Mode of every extracted file and directory, in octal or symbolic as in `u=rwX,go=rX`. Defaults to"
                    + " the modes in the archive.")
            @OctalMode
            Optional<String> mode,

            @Doc("Name or ID of the owner of the extracted paths. By default, root gets the owners that a tar"
                    + " archive records.")
            Optional<String> owner,

            @Doc("Name or ID of the group of the extracted paths.")
            Optional<String> group,

            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,

            @Doc("Whether the server of a URL must have a certificate that the host trusts.") @Default("true")
            boolean validateCerts,

            @Doc(CommandSettings.ENVIRONMENT_DOC) Map<String, SecretText> environment)
            implements AttributeParameters {
        public Parameters {
            CommandOptions.validate(environment, List.of(0));
            if (GetUrlStep.isUrl(src.text())) {
                if (!remoteSrc) {
                    throw new IllegalArgumentException("a URL as `src` needs `remote_src: true`");
                }
            } else if (remoteSrc) {
                PathSteps.validatePath("src", src.text());
            }
            if (!dest.equals("/")) {
                PathSteps.validatePath("dest", dest);
            }
            dest = PathResolution.tidy(dest);
            creates.ifPresent(path -> PathSteps.validatePath("creates", path));
            // Playbooks also write the number of components as a separate word or item.
            extraOpts = Stream.of(String.join(" ", extraOpts)
                            .replaceAll("(--strip(-components)?) +", "$1=")
                            .split(" "))
                    .filter(word -> !word.isEmpty())
                    .toList();
            // For tar, a word that is not an option selects members.
            include = Stream.concat(include.stream(), extraOpts.stream().filter(word -> !word.startsWith("-")))
                    .toList();
            extraOpts = extraOpts.stream().filter(word -> word.startsWith("-")).toList();
            new ExtractionOptions(include, exclude, extraOpts).validate();
            var _ = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
        }

        ExtractionOptions options() {
            var flags = new ArrayList<>(extraOpts);
            if (keepNewer) {
                flags.add(ExtractionOptions.KEEP_NEWER_FLAG);
            }
            return new ExtractionOptions(include, exclude, flags);
        }
    }

    /** Asks for the SHA-256 of the archive that the same step has extracted before, if its paths are unchanged. */
    private record ReceiptQuery(String directory, String receipt) implements PluginQuery {
        static ReceiptQuery of(Parameters parameters) {
            var identity = parameters.dest() + "//" + parameters.src().local().getFileName() + "//"
                    + parameters.attributes().describe() + parameters.options().describe();
            return new ReceiptQuery(parameters.dest(), Sha256.hashText(identity).substring(0, 32));
        }

        @Override
        public ShellCall call() {
            return FileDigestQuery.SCRIPT.call("system_print_extracted_archive", directory, receipt);
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.TextResult(host.readFile(PathAction.Archive.toSimulatedPath(directory, receipt))
                    .orElse(""));
        }
    }

    public UnarchiveStep() {
        super(
                "unarchive",
                Parameters.class,
                "Extracts a tar or zip archive into a directory, and never writes outside that directory. The host"
                        + " needs GNU tar or unzip. A rollback restores every replaced path. The default timeout is 30m."
                        + " See [Downloads, archives and files of other hosts](downloads-and-archives.md).");
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, ControllerFileAccess files) {
        return parameters.remoteSrc()
                ? List.of()
                : files.checkReadable(Optional.of(parameters.src().local()), MISSING_SOURCE_HINT);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        var source =
                parameters.remoteSrc() && !GetUrlStep.isUrl(parameters.src().text())
                        ? PathResolution.tidy(parameters.src().text())
                        : TransferAction.RUN_DIRECTORY_PREFIX;
        var requests =
                new ArrayList<>(FilePlanner.listFactRequests(List.of(toChange(parameters, source, DEFAULT_TIMEOUT))));
        requests.add(new FactRequest.QueryRequest(ReceiptQuery.of(parameters)));
        return requests;
    }

    private static PathAction toChange(Parameters parameters, String source, Duration timeout) {
        var archive = new PathAction.Archive(
                source,
                parameters.options(),
                parameters.creates(),
                ReceiptQuery.of(parameters).receipt(),
                timeout);
        return new PathAction(parameters.dest(), archive).withAttributes(parameters.attributes());
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        if (GetUrlStep.isUrl(parameters.src().text())) {
            var download = new TransferAction.DownloadUrl(
                    new CommandOptions.HttpRequest(
                            SecretText.of(parameters.src().text()), Map.of(), Optional.empty()),
                    FilePlanner.toStagingPath(context, parameters.dest()),
                    Checksum.NONE,
                    parameters.dest(),
                    "archive",
                    GetUrlStep.listCurlOptions(parameters.validateCerts()),
                    parameters.environment(),
                    context.timeoutOrDefault(DEFAULT_TIMEOUT));
            return planExtraction(parameters, context, List.of(download), download.path(), Optional.empty());
        }
        var host = context.predictedHostState();
        if (parameters.remoteSrc()) {
            var source = PathResolution.tidy(parameters.src().text());
            var sha256 = PathResolution.resolve(host, source, true) instanceof PathResolution.Resolved file
                    ? file.state().findContentHash()
                    : Optional.<String>empty();
            return planExtraction(parameters, context, List.of(), source, sha256);
        }
        var local = parameters.src().local();
        var staged = FilePlanner.toStagingPath(context, parameters.dest());
        return context.files()
                .read(local)
                .map(file -> new TransferAction.SendFile(
                        local, staged, file.size(), file.sha256(), PathAttributes.PRIVATE_FILE))
                .map(send -> planExtraction(parameters, context, List.of(send), staged, Optional.of(send.sha256())))
                .orElseGet(() -> StepPlan.PlanningFailure.createFailure(
                        context.files().createUnreadableFileProblem(local, MISSING_SOURCE_HINT)));
    }

    private static StepPlan planExtraction(
            Parameters parameters, StepContext context, List<Action> upload, String source, Optional<String> sha256) {
        var query = ReceiptQuery.of(parameters);
        boolean isInPlace = context.findResult(query).orElse(null) instanceof HostQueryResult.TextResult(var extracted)
                && sha256.equals(Optional.of(extracted));
        if (isInPlace && context.predictedHostState().hasInitialFiles()) {
            return StepPlan.PlannedActions.noOp(parameters.dest() + " already has the contents of the archive");
        }
        var actions = new ArrayList<>(upload);
        actions.add(toChange(parameters, source, context.timeoutOrDefault(DEFAULT_TIMEOUT)));
        var plan = FilePlanner.plan(actions, context);
        if (!isInPlace
                || !(plan instanceof StepPlan.PlannedActions planned)
                || planned.actions().isEmpty()) {
            return plan;
        }
        var notes = new ArrayList<>(planned.notes());
        notes.addFirst("the extracted paths are up to date now, and are written only if an earlier step changes them");
        return StepPlan.PlannedActions.of(planned.actions(), notes);
    }
}
