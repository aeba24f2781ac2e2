package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.Checksum;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Downloads a file on a host with curl. */
public final class GetUrlStep extends AbstractStepType<GetUrlStep.Parameters> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);
    private static final Pattern URL = Pattern.compile("(?:https?|ftp|file)://\\S.*");

    /** A transfer that makes no progress for a minute fails. A redirect must not lead to a file of the host. */
    private static final List<String> CURL_OPTIONS = List.of(
            "-q",
            "--silent",
            "--show-error",
            "--fail",
            "--globoff",
            "--location",
            "--proto",
            "=http,https,ftp,file",
            "--proto-redir",
            "=http,https",
            "--connect-timeout",
            "30",
            "--speed-limit",
            "1",
            "--speed-time",
            "60");

    /** The parameters of the get-url step, which are named as in Ansible. */
    public record Parameters(
            @Doc("The http, https, ftp or file URL, which may contain secrets. Redirects are followed.")
            SecretText url,

            @Doc("Absolute destination path on the host. In a directory, the file gets the last name in `url`.")
            String dest,

            @Doc(
                    "The checksum as ALGORITHM:DIGEST, or as ALGORITHM:URL of a list of checksums. The algorithm is"
                            + " md5, sha1, sha224, sha256, sha384 or sha512. Without a checksum, the plan cannot say what is installed.")
            @Default("''")
            String checksum,

            @Doc("Whether a step without a checksum downloads the file although `dest` is newer.") @Default("false")
            boolean force,

            @Doc(PathSteps.FILE_MODE_DOC) @OctalMode Optional<String> mode,
            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,

            @Doc("The request headers, whose values may contain secrets.")
            Map<String, SecretText> headers,

            @Doc("Whether the server must have a certificate that the host trusts.") @Default("true")
            boolean validateCerts,

            @Doc(CommandSettings.ENVIRONMENT_DOC) Map<String, SecretText> environment,

            @Doc("Maximum number of retries after a timeout, a refused connection or a temporary error of the"
                    + " server. Set this key at the step level, next to the step type.")
            Optional<Integer> retries,

            @Doc(CommandSettings.DELAY_DOC) @Default("5s") Duration delay)
            implements AttributeParameters {
        public Parameters {
            if (url.parts().stream().limit(1).noneMatch(SecretText.SecretTextPart::secret)
                    && !URL.matcher(url.toString().strip()).matches()) {
                throw new IllegalArgumentException("`url` must start with http://, https://, ftp:// or file://");
            }
            PathSteps.validatePath("dest", dest);
            if (URL.matcher(toValue(checksum)).matches()) {
                var _ = Checksum.countDigits(toAlgorithm(checksum));
            } else if (!checksum.isEmpty()) {
                new Checksum(toAlgorithm(checksum), toValue(checksum)).validate();
            }
            var _ = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
            CommandSettings.validateHeaders(headers);
            CommandSettings.validateRetries(retries);
            CommandOptions.validate(environment, List.of(0));
        }

        Destination destination() {
            return new Destination(dest, attributes(), /* force= */ true, Optional.empty(), Optional.empty());
        }

        String fileName() {
            var path = url.toString().strip().replaceFirst("[?#].*", "").replaceFirst("^\\w+://[^/]*", "");
            var name = path.substring(path.lastIndexOf('/') + 1);
            return name.matches("\\.{0,2}") ? "index.html" : name;
        }
    }

    private final List<String> downloadOptions;

    public GetUrlStep() {
        this(List.of());
    }

    /** Creates a step that gives curl further options for the download of the file. */
    public GetUrlStep(List<String> downloadOptions) {
        super(
                "get-url",
                Parameters.class,
                "Downloads a file on the host, which needs curl, and installs the file if it has the expected"
                        + " checksum. A file that already has the checksum is not downloaded. A rollback restores the"
                        + " replaced file. The step timeout limits the download (default 30m). See [Downloads, archives"
                        + " and files of other hosts](downloads-and-archives.md).");
        this.downloadOptions = List.copyOf(downloadOptions);
    }

    private static String toAlgorithm(String checksum) {
        return checksum.substring(0, Math.max(0, checksum.indexOf(':'))).strip().toLowerCase(Locale.ROOT);
    }

    private static String toValue(String checksum) {
        return checksum.substring(checksum.indexOf(':') + 1).strip();
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return PathSteps.buildStepConditions(parameters);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        var requests = new ArrayList<>(
                parameters.destination().listFactRequests(parameters.fileName(), /* isSecret= */ false));
        findListQuery(parameters).map(FactRequest.QueryRequest::new).ifPresent(requests::add);
        findDigestQuery(parameters).map(FactRequest.QueryRequest::new).ifPresent(requests::add);
        return requests;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        if (parameters.checksum().isEmpty()) {
            return planDownload(parameters, Checksum.NONE, context);
        }
        var algorithm = toAlgorithm(parameters.checksum());
        var value = toValue(parameters.checksum());
        var query = findListQuery(parameters);
        if (query.isEmpty()) {
            return planDownload(parameters, new Checksum(algorithm, value), context);
        }
        Function<String, StepPlan> refuse = reason -> context.createPlanningFailure(
                "no-checksum",
                "cannot get the checksum of " + parameters.fileName() + " from " + SecretMasker.maskSecrets(value)
                        + ": " + reason,
                "correct the URL, or write the digest itself in `checksum`");
        return switch (context.findResult(query.get()).orElse(new HostQueryResult.NotFoundResult())) {
            case HostQueryResult.TextResult(var list) ->
                ChecksumListQuery.findChecksum(list, algorithm, parameters.fileName())
                        .map(checksum -> planDownload(parameters, checksum, context))
                        .orElseGet(() -> refuse.apply("the list has no " + algorithm + " checksum for that name"));
            case HostQueryResult.QueryFailure(var reason) -> refuse.apply(reason);
            case HostQueryResult _ ->
                refuse.apply("the list was not read, because the step depends on an earlier step or on recorded facts");
        };
    }

    private StepPlan planDownload(Parameters parameters, Checksum checksum, StepContext context) {
        // The plan compares files by SHA-256, which an existing file with the checksum reveals.
        var sha256 = checksum.findSha256()
                .or(() -> findDigestQuery(parameters)
                        .flatMap(query -> query.findDigests(context, context.host()))
                        .filter(digests -> digests.requested().equals(checksum.digest()))
                        .map(FileDigestQuery.Digests::sha256));
        var options = new ArrayList<>(listCurlOptions(parameters));
        options.addAll(downloadOptions);
        if (parameters.checksum().isEmpty() && !parameters.force()) {
            options.add(TransferAction.DownloadUrl.IF_MODIFIED);
        }
        Function<String, Action> download = staged -> new TransferAction.DownloadUrl(
                new CommandOptions.HttpRequest(parameters.url(), parameters.headers(), Optional.empty()),
                staged,
                checksum,
                PathResolution.tidy(parameters.dest()),
                parameters.fileName(),
                options,
                parameters.environment(),
                context.timeoutOrDefault(DEFAULT_TIMEOUT));
        return parameters
                .destination()
                .planTransfer(context, download, parameters.fileName(), sha256, /* isSecret= */ false);
    }

    private static Optional<FileDigestQuery> findDigestQuery(Parameters parameters) {
        return Optional.of(toAlgorithm(parameters.checksum()))
                .filter(algorithm -> !algorithm.equals("sha256") && !algorithm.isEmpty())
                .map(algorithm -> new FileDigestQuery(parameters.dest(), parameters.fileName(), algorithm));
    }

    private static Optional<ChecksumListQuery> findListQuery(Parameters parameters) {
        var url = toValue(parameters.checksum());
        if (!URL.matcher(url).matches()) {
            return Optional.empty();
        }
        return Optional.of(new ChecksumListQuery(
                toAlgorithm(parameters.checksum()),
                buildQueryCommand(url, listCurlOptions(parameters), parameters.environment())));
    }

    /** A query runs while planning, so it gets only the variables that select a proxy and cannot run other code. */
    static List<String> buildQueryCommand(String url, List<String> curlOptions, Map<String, SecretText> environment) {
        var command = new ArrayList<String>();
        new TreeMap<>(environment).forEach((name, value) -> {
            if (name.matches("(?i)(https?|ftp|all|no)_proxy")) {
                value.findPlainText().ifPresent(text -> command.add(name + "=" + text));
            }
        });
        command.add("curl");
        command.addAll(curlOptions);
        command.add(url);
        return command;
    }

    static boolean isUrl(String text) {
        return URL.matcher(text).matches();
    }

    static List<String> listCurlOptions(boolean validatesCertificates) {
        var options = new ArrayList<>(CURL_OPTIONS);
        if (!validatesCertificates) {
            options.add("--insecure");
        }
        return options;
    }

    private static List<String> listCurlOptions(Parameters parameters) {
        var options = new ArrayList<>(listCurlOptions(parameters.validateCerts()));
        parameters
                .retries()
                .ifPresent(count -> options.addAll(List.of(
                        "--retry",
                        count.toString(),
                        "--retry-connrefused",
                        "--retry-delay",
                        Long.toString(Math.max(1, parameters.delay().toSeconds())))));
        return options;
    }
}
