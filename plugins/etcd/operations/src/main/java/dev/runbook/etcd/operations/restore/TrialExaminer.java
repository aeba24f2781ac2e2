package dev.runbook.etcd.operations.restore;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.net.UrlEscapers;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Queries a trial API server through the shell of its host, and decides what the answers say about the data. */
final class TrialExaminer {
    static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

    private static final String DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,"
            + "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList";

    /** The built-in resources whose directory in etcd has another name. */
    private static final Map<String, String> DIRECTORIES =
            Map.of("ingresses", "ingress", "replicationcontrollers", "controllers");

    /** No API server becomes ready without these resources, and discovery depends on them. */
    private static final List<Resource> ESSENTIAL = List.of(
            new Resource("/apis/apiextensions.k8s.io/v1", "customresourcedefinitions", "", false, DEFINITIONS),
            new Resource(
                    "/apis/apiregistration.k8s.io/v1", "apiservices", "", false, "apiregistration.k8s.io/apiservices"));

    private static final Pattern FAILED_DEPENDENCY = Pattern.compile("\\[-](etcd|kms-provider)");
    private static final Pattern NAME = Pattern.compile("[a-z0-9.-]+");
    private static final Duration DIAGNOSIS_INTERVAL = Duration.ofSeconds(4);
    private static final long PAGE_BYTES = 16L << 20;
    private static final int MAX_NAMED_KEYS = 200;
    private static final int MAX_EMPTY_RESOURCES = 50;
    private static final int MAX_SCALED_OBJECTS = 1000;
    private static final Pattern MISSING_SERVICE = Pattern.compile("conversion webhook for .*service \\S+ not found");

    sealed interface Verdict {}

    record Passed() implements Verdict {}

    record Unreadable(String details) implements Verdict {}

    record NotReady(String details) implements Verdict {}

    record Inconclusive(String reason) implements Verdict {}

    /**
     * One version of a resource.
     *
     * @param base the path of the group and version
     * @param directory the name of the resource in {@link StoredResources}
     */
    private record Resource(String base, String plural, String kind, boolean namespaced, String directory) {}

    /** @param status the HTTP status, "000" without a response, or an empty string if the server has exited */
    private record Response(String body, String status) {}

    /** Ends a trial that cannot go on for a reason other than the data. */
    private static final class InconclusiveException extends Exception {
        private static final long serialVersionUID = 1;

        InconclusiveException(String reason) {
            super(reason);
        }
    }

    private final VerifyTrialApiServer trial;
    private final Execution.Context context;
    private final List<String> findings = new ArrayList<>();
    private final Set<String> failedResources = new HashSet<>();
    private final Optional<StoredResources> stored;
    private Deadline deadline;
    private String goal = "become ready";
    private boolean hasUnreadableWebhook;

    private TrialExaminer(VerifyTrialApiServer trial, Execution.Context context, Optional<StoredResources> stored) {
        this.stored = stored;
        this.trial = trial;
        this.context = context;
        this.deadline = Deadline.after(trial.timeout());
    }

    static Verdict examine(VerifyTrialApiServer trial, Execution.Context context) throws NodeUnreachableException {
        var withoutKeys = new TrialExaminer(trial, context, Optional.empty());
        // Reading the snapshot must not delay a restore whose trial was skipped.
        try {
            var skipReason =
                    withoutKeys.call("rb_print_trial_skip_reason", List.of()).strip();
            if (!skipReason.isEmpty()) {
                return new Inconclusive(TrialLog.toPrintable(skipReason));
            }
        } catch (InconclusiveException e) {
            return new Inconclusive(String.valueOf(e.getMessage()));
        }
        var snapshot = Path.of(trial.snapshot());
        var outline = SnapshotOnHost.find(snapshot)
                .filter(file -> file.sha256().equals(trial.sha256()))
                .flatMap(SnapshotOnHost::findOutline);
        try (var database = BboltFile.open(outline.orElse(snapshot))) {
            if (outline.isEmpty() && !database.computeHash().sha256().equals(Optional.of(trial.sha256()))) {
                return withoutKeys.examine();
            }
            var file = SnapshotFile.of(database);
            return new TrialExaminer(trial, context, Optional.of(StoredResources.read(file, trial.prefix()))).examine();
        } catch (InvalidSnapshotException notOnController) {
            return withoutKeys.examine();
        }
    }

    private Verdict examine() throws NodeUnreachableException {
        try {

            var failure = awaitReadiness();
            if (failure.isPresent()) {
                return new NotReady(failure.get());
            }
            // Some hooks give up and let the server become ready, such as the repair of the allocated node ports.
            var startupError = TrialLog.findDataError(readErrors());
            deadline = Deadline.after(trial.timeout());
            goal = "list all objects";
            listEveryResource();
            if (findings.isEmpty()) {
                startupError.ifPresent(error -> findings.add("an error has delayed the start: " + error));
            }
        } catch (InconclusiveException e) {
            if (findings.isEmpty()) {
                return new Inconclusive(String.valueOf(e.getMessage()));
            }
            findings.add("The trial is incomplete: " + e.getMessage());
        }
        if (hasUnreadableWebhook) {
            return new NotReady(String.join("\n", findings));
        }
        return findings.isEmpty() ? new Passed() : new Unreadable(String.join("\n", findings));
    }

    /** Returns empty once the server is ready, and otherwise the errors in the data that prevent readiness. */
    private Optional<String> awaitReadiness() throws NodeUnreachableException, InconclusiveException {
        var nextDiagnosis = Deadline.after(DIAGNOSIS_INTERVAL);
        var lastChecks = "";
        while (true) {
            var readiness = get("/readyz", "*/*");
            if (readiness.status().equals("200")) {
                return Optional.empty();
            }
            boolean answers = readiness.status().equals("500");
            lastChecks = answers ? readiness.body() : lastChecks;
            if (readiness.status().isEmpty() || deadline.isExpired()) {
                requireDependencies(lastChecks);
                var error = TrialLog.findDataError(readErrors());
                if (error.isPresent()) {
                    return error;
                }
                throw readiness.status().isEmpty() ? explainExit() : explainTimeout();
            }
            if (answers
                    && nextDiagnosis.isExpired()
                    && !FAILED_DEPENDENCY.matcher(lastChecks).find()) {
                var errors = findErrorsInAwaitedResources();
                if (!errors.isEmpty()) {
                    return Optional.of(String.join("\n", errors));
                }
                nextDiagnosis = Deadline.after(DIAGNOSIS_INTERVAL);
            }
            pause();
        }
    }

    /** Lists the resources that the server is still waiting for. The check names them as in {@code [*v1.Secret]}. */
    private List<String> findErrorsInAwaitedResources() throws NodeUnreachableException, InconclusiveException {
        var informers = get("/readyz/informer-sync", "*/*").body();
        var errors = new ArrayList<String>();
        Predicate<Resource> isAwaited = resource -> ESSENTIAL.contains(resource)
                || (!resource.directory().contains("/")
                        && informers.matches("(?s).*\\." + Pattern.quote(resource.kind()) + "\\b.*"));
        for (var versions : discover().values()) {
            var resource = versions.getFirst();
            if (isAwaited.test(resource)) {
                var error = list(resource);
                if (error.isPresent()
                        && error.get().status().equals("500")
                        && !TrialLog.isCausedByEnvironment(error.get().body())) {
                    var description = describeError(resource, error.get());
                    // An error in the data occurs every time.
                    if (list(resource).isPresent()) {
                        errors.add(description);
                    }
                }
            }
        }
        return errors;
    }

    private void listEveryResource() throws NodeUnreachableException, InconclusiveException {
        var required = stored.map(StoredResources::listResourcesThatMustBeServed);
        var served = discover();
        if (served.size() == ESSENTIAL.size()) {
            throw new InconclusiveException("the API server has no aggregated discovery, which needs Kubernetes 1.27");
        }
        // Custom resources can appear in discovery a moment after the server is ready.
        var patience = Deadline.after(DIAGNOSIS_INTERVAL);
        while (required.isPresent() && !served.keySet().containsAll(required.get()) && !patience.isExpired()) {
            pause();
            served = discover();
        }
        for (var directory :
                stored.map(StoredResources::listResourcesWithoutDefinition).orElse(List.of())) {
            if (!served.containsKey(directory)) {
                findings.add("neither a CustomResourceDefinition nor an APIService exists for " + directory
                        + nameKeys(findKeys(directory)));
            }
        }
        for (var directory : required.orElse(Set.of())) {
            if (!served.containsKey(directory)) {
                findings.add("the API server does not serve " + directory + nameKeys(findKeys(directory)));
            }
        }
        var emptyDefinitions = new ArrayList<List<Resource>>();
        for (var versions : served.entrySet()) {
            if (stored.isEmpty() || isStored(versions.getKey())) {
                listWithoutWebhook(versions.getValue());
            } else if (versions.getKey().contains("/")) {
                emptyDefinitions.add(versions.getValue());
            }
        }
        // The following checks find rare faults. They run last, so that they cannot make the lists time out.
        for (var versions : Iterables.limit(emptyDefinitions, MAX_EMPTY_RESOURCES)) {
            listWithoutWebhook(versions);
        }
        for (var directory : List.of("deployments", "statefulsets")) {
            for (var resource : Iterables.limit(served.getOrDefault(directory, List.of()), 1)) {
                if (!failedResources.contains(directory)) {
                    checkScale(resource);
                }
            }
        }
    }

    /** The server does not validate what it reads, but it parses the selector for an autoscaler. */
    private void checkScale(Resource resource) throws NodeUnreachableException, InconclusiveException {
        var keys = findKeys(resource.directory()).stream()
                .limit(MAX_SCALED_OBJECTS)
                .toList();
        var invalid = findUnreadableKeys(resource, keys, "/scale");
        if (!invalid.isEmpty()) {
            findings.add("cannot get the scale of " + resource.plural() + nameKeys(invalid));
        }
    }

    /** Tries each version, because only the version in which the objects are stored needs no conversion. */
    private void listWithoutWebhook(List<Resource> versions) throws NodeUnreachableException, InconclusiveException {
        for (var resource : versions) {
            context.reportStatus("listing " + resource.plural());
            var error = list(resource);
            if (error.isEmpty()) {
                checkListedResource(resource, versions);
                return;
            }
            if (MISSING_SERVICE.matcher(error.get().body()).find()) {
                findings.add(describeFailedList(resource, error.get()));
                return;
            }
            if (!error.get().body().contains("conversion webhook for")) {
                requireDependencies(get("/readyz", "*/*").body());
                if (error.get().status().isEmpty()) {
                    throw explainExit();
                }
                if (error.get().status().matches("000|429|504")
                        || TrialLog.isCausedByEnvironment(error.get().body())) {
                    throw new InconclusiveException(describeFailedList(resource, error.get()));
                }
                // A real API server waits for these objects, but the trial runs without the webhook plugins.
                hasUnreadableWebhook |= resource.directory().matches("(mutating|validating)webhookconfigurations");
                findings.add(describeError(resource, error.get()));
                failedResources.add(resource.directory());
                return;
            }
        }
    }

    /** Looks for the errors that a successful list of one version does not show. */
    private void checkListedResource(Resource resource, List<Resource> versions)
            throws NodeUnreachableException, InconclusiveException {
        var misnamed =
                stored.map(keys -> keys.find(resource.directory()).misnamed).orElse(List.of());
        if (!misnamed.isEmpty()) {
            findings.add("a real API server cannot watch or get " + resource.plural()
                    + " whose name or namespace is missing, or differs from the key" + nameKeys(misnamed));
        }
        if (resource.directory().contains("/")) {
            for (var other : versions.subList(versions.indexOf(resource) + 1, versions.size())) {
                var response = parse(call(
                        "rb_list_from_trial",
                        List.of(StartTrialApiServer.URL + other.base() + "/" + other.plural() + "?limit=1")));
                if (MISSING_SERVICE.matcher(response.body()).find()) {
                    findings.add("cannot list " + other.plural() + " in " + other.base()
                            + ", because the Service of the conversion webhook does not exist");
                }
            }
        }
    }

    /** Returns the listable versions of each resource by its directory, with the preferred version first. */
    private Map<String, List<Resource>> discover() throws NodeUnreachableException, InconclusiveException {
        var found = new LinkedHashMap<String, List<Resource>>();
        ESSENTIAL.forEach(resource -> found.put(resource.directory(), new ArrayList<>(List.of(resource))));
        for (var root : List.of("/api", "/apis")) {
            var response = get(root, DISCOVERY);
            try {
                for (var group : JsonMapper.shared()
                        .readTree(response.status().equals("200") ? response.body() : "{}")
                        .path("items")) {
                    var name = group.at("/metadata/name").asString("");
                    for (var version : group.path("versions")) {
                        var base = root + (name.isEmpty() ? "" : "/" + name) + "/"
                                + version.path("version").asString("");
                        for (var item : version.path("resources")) {
                            var plural = item.path("resource").asString("");
                            // Only a stored resource can be watched.
                            if (item.path("verbs").toString().contains("\"watch\"")
                                    && NAME.matcher((base + plural).replace("/", ""))
                                            .matches()) {
                                var directory = findDirectory(name, plural);
                                found.computeIfAbsent(directory, _ -> new ArrayList<>())
                                        .add(new Resource(
                                                base,
                                                plural,
                                                item.at("/responseKind/kind").asString(""),
                                                item.path("scope").asString("").equals("Namespaced"),
                                                directory));
                            }
                        }
                    }
                }
            } catch (JacksonException e) {
                throw new InconclusiveException("the API server's discovery document is not valid JSON");
            }
        }
        return found;
    }

    /** The keys of a custom resource include its group. A definition may also use a group that ends with k8s.io. */
    private String findDirectory(String group, String plural) {
        var custom = group + "/" + plural;
        var builtIn = DIRECTORIES.getOrDefault(plural, plural);
        boolean mayBeBuiltIn = !group.contains(".") || group.endsWith(".k8s.io");
        boolean isEssential =
                ESSENTIAL.stream().anyMatch(resource -> resource.directory().equals(custom));
        return mayBeBuiltIn && !isEssential && !isStored(custom) ? builtIn : custom;
    }

    /** Lists all pages of a resource, and returns the first error. */
    private Optional<Response> list(Resource resource) throws NodeUnreachableException, InconclusiveException {
        long largest = stored.map(keys -> keys.find(resource.directory()).largestBytes)
                .filter(bytes -> bytes > 0)
                .orElse(PAGE_BYTES / 100);
        var url = StartTrialApiServer.URL + resource.base() + "/" + resource.plural() + "?limit="
                + Math.clamp(PAGE_BYTES / largest, 10, 2000);
        var page = url;
        while (true) {
            var response = parse(call("rb_list_from_trial", List.of(page)));
            if (response.body().startsWith("error ")) {
                var message = response.body()
                        .substring("error ".length())
                        .replaceFirst("\",\"(reason|code|details)\":.*", "");
                return Optional.of(new Response(message, response.status().equals("200") ? "500" : response.status()));
            }
            if (!response.status().equals("200")) {
                return Optional.of(new Response("", response.status()));
            }
            if (response.body().equals("end")) {
                return Optional.empty();
            }
            if (!response.body().startsWith("next ")) {
                return Optional.of(new Response("the response is incomplete", response.status()));
            }
            if (deadline.isExpired()) {
                throw explainTimeout();
            }
            page = url + "&continue=" + escape(response.body().substring("next ".length()));
        }
    }

    /** Reads the objects one by one, because the error of a list does not name the object. */
    private String describeError(Resource resource, Response error)
            throws NodeUnreachableException, InconclusiveException {
        var keys = findKeys(resource.directory());
        try {
            var unreadable = findUnreadableKeys(resource, keys, "");
            // A list also includes the keys that no URL leads to.
            return describeFailedList(resource, error)
                    + nameKeys(
                            unreadable.isEmpty()
                                    ? keys.stream()
                                            .filter(key ->
                                                    findUrl(resource, key).isEmpty())
                                            .toList()
                                    : unreadable);
        } catch (InconclusiveException e) {
            // The error of the list remains a finding.
            return describeFailedList(resource, error) + "\n  The keys are unknown, because " + e.getMessage();
        }
    }

    private static String describeFailedList(Resource resource, Response error) {
        var message =
                error.body().isEmpty() ? "HTTP status " + error.status() : TrialLog.removeQuotedData(error.body());
        // Reports would mask the text after "secrets:".
        return "cannot list " + resource.plural() + " (" + message + ")";
    }

    private Optional<String> findUrl(Resource resource, String key) {
        var object = StoredResources.parse(key, trial.prefix());
        if (object.name().isEmpty()
                || object.name().contains("/")
                || object.namespace().isEmpty() == resource.namespaced()) {
            return Optional.empty();
        }
        return Optional.of(StartTrialApiServer.URL + resource.base()
                + (resource.namespaced() ? "/namespaces/" + escape(object.namespace()) : "")
                + "/" + resource.plural() + "/" + escape(object.name()));
    }

    /** Returns the keys whose objects the server has answered with an error. */
    private List<String> findUnreadableKeys(Resource resource, List<String> keys, String subresource)
            throws NodeUnreachableException, InconclusiveException {
        var urls = new LinkedHashMap<String, String>();
        keys.forEach(key -> findUrl(resource, key).ifPresent(url -> urls.put(key, url + subresource)));
        var unreadable = new ArrayList<String>();
        for (var batch : Lists.partition(List.copyOf(urls.entrySet()), 500)) {
            var statuses = call("rb_get_each_from_trial", Lists.transform(batch, Map.Entry::getValue))
                    .lines()
                    .toList();
            // An object whose lease has expired is no longer found. Any other status says nothing about the object.
            if (statuses.size() != batch.size()
                    || deadline.isExpired()
                    || !statuses.stream().allMatch(status -> status.matches("200|400|404|500"))) {
                throw new InconclusiveException("the trial ended before every object was read");
            }
            for (int index = 0; index < batch.size(); index++) {
                if (statuses.get(index).matches("400|500")) {
                    unreadable.add(batch.get(index).getKey());
                }
            }
        }
        return unreadable;
    }

    private boolean isStored(String directory) {
        return stored.isPresent() && stored.get().byResource().containsKey(directory);
    }

    private List<String> findKeys(String directory) {
        return stored.map(keys -> keys.listKeys(directory)).orElse(List.of());
    }

    private static String nameKeys(List<String> keys) {
        var text = new StringBuilder();
        keys.stream().sorted().limit(MAX_NAMED_KEYS).forEach(key -> text.append("\n  " + TrialLog.toPrintable(key)));
        if (keys.size() > MAX_NAMED_KEYS) {
            text.append("\n  and " + CountFormatter.format(keys.size() - MAX_NAMED_KEYS, "other key"));
        }
        return text.toString();
    }

    private static void requireDependencies(String checks) throws InconclusiveException {
        var failed = FAILED_DEPENDENCY.matcher(checks);
        if (failed.find()) {
            throw new InconclusiveException(
                    failed.group(1).equals("etcd")
                            ? "the API server cannot read from the temporary member"
                            : "the KMS plugin does not answer the trial API server");
        }
    }

    private InconclusiveException explainExit() throws NodeUnreachableException, InconclusiveException {
        var log = readErrors();
        return new InconclusiveException(
                "the API server has exited, or has exceeded its memory limit. Its last log line: "
                        + (log.isEmpty() ? "none" : TrialLog.removeQuotedData(log.getLast())));
    }

    private List<String> readErrors() throws NodeUnreachableException, InconclusiveException {
        return call("rb_print_trial_errors", List.of()).lines().toList();
    }

    private InconclusiveException explainTimeout() {
        return new InconclusiveException(
                "the API server did not " + goal + " within " + trial.timeout().toSeconds() + " s");
    }

    private Response get(String path, String accept) throws NodeUnreachableException, InconclusiveException {
        return parse(call("rb_get_from_trial", List.of(StartTrialApiServer.URL + path, accept)));
    }

    private static Response parse(String output) {
        var text = output.stripTrailing();
        int end = text.lastIndexOf('\n');
        var status = text.substring(end + 1);
        return new Response(text.substring(0, Math.max(end, 0)).strip(), status.matches("(\\d{3})?") ? status : "000");
    }

    private static String escape(String segment) {
        return UrlEscapers.urlPathSegmentEscaper().escape(segment);
    }

    private String call(String function, List<String> arguments)
            throws NodeUnreachableException, InconclusiveException {
        if (context.isCancelled()) {
            throw new InconclusiveException("the run was cancelled");
        }
        var all = new ArrayList<>(List.of(trial.directory()));
        all.addAll(arguments);
        var result = TunnelledMemberConnector.of(context.host())
                .node()
                .pollWithShellCall(AttemptForTrial.TRIAL_SCRIPT.call(function, all), Duration.ofMinutes(2));
        if (result.status() != 0) {
            throw new InconclusiveException(TrialLog.toPrintable(result.describeFailure()));
        }
        return result.decodeOutput();
    }

    private void pause() throws InconclusiveException {
        try {
            Thread.sleep(Duration.ofMillis(250));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InconclusiveException("the run was cancelled");
        }
    }
}
