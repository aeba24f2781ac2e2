package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.ControllerAccess;
import java.util.Map;
import java.util.Optional;

/** Finds the cases in which {@code fetch} transfers nothing. The messages are Ansible's, because a playbook may search them. */
record FetchModule(TaskScope scope, ModuleArguments arguments) {
    /**
     * Removes {@code fail_on_missing}, and returns the outcome if the task needs no step. The paths are already absolute.
     *
     * @param written the arguments as the task has given them
     */
    Optional<Outcome> findOutcomeWithoutStep(Map<String, Object> written) {
        boolean needsSource = arguments.takeFlag("fail_on_missing", true);
        var user = new TaskUser(scope).findOtherUser();
        // If nothing handles a failure, the step reports it with a hint, and no stage has to end here.
        if ((needsSource && user.isEmpty() && !scope.handlesFailure())
                || scope.findFlag("check_mode").orElse(false)) {
            return Optional.empty();
        }
        if (!(arguments.values().get("src") instanceof String source)) {
            return Optional.empty();
        }
        var message = switch (inspect(source, user)) {
            case "" -> "";
            case "missing" -> "the remote file does not exist, not transferring, ignored";
            case "directory" -> "remote file is a directory, fetch cannot work on directories";
            case "denied" -> "File is not readable: " + source;
            default ->
                throw Refusals.create(
                        "invalid-value",
                        "cannot check whether " + source + " is readable",
                        "check that the user of the task exists");
        };
        if (message.isEmpty()) {
            return findDestinationError(written).map(Outcome.Failure::new);
        }
        return Optional.of(
                needsSource
                        ? new Outcome.Failure(
                                "cannot fetch " + source + ", because it is not a readable file",
                                Map.of("msg", message))
                        : new Outcome.Passed(Map.of("msg", message)));
    }

    private Optional<String> findDestinationError(Map<String, Object> written) {
        if (!Boolean.TRUE.equals(arguments.values().get("flat"))
                || !scope.expansion.stages.isUpToDate()
                || !(arguments.values().get("dest") instanceof String path)
                || !new ControllerReads(scope, Optional.empty())
                        .hasProperty(path, ControllerAccess.PathProperty.DIRECTORY)) {
            return Optional.empty();
        }
        return Optional.of(
                String.valueOf(written.get("dest")).endsWith("/")
                        ? "calculated dest '" + path + "' is an existing directory. Choose another `dest`"
                        : "dest is an existing directory. To fetch the file into it, add a trailing slash");
    }

    /** Runs readable.sh. A forecast, like a simulated host, assumes a readable file. */
    private String inspect(String path, Optional<String> user) {
        var expansion = scope.expansion;
        if (expansion.writer.hasPendingChanges(scope.state.name())) {
            throw MissingValueException.pending("the type of the path in `src`");
        }
        if (!expansion.stages.isUpToDate()) {
            return "";
        }
        var host = new TaskUser(scope).findHost();
        // A failed read would be taken for the silence of a simulated host.
        var read = HostReads.createScript(
                (user.isPresent() ? "/sbin/runuser -u \"$2\" -- " : "") + "sh -c \"$0\" readable \"$1\" || echo failed",
                CommandModules.readScript("readable"),
                path,
                user.orElse(""));
        var output = expansion.reads.read(host, read);
        output.ifPresent(found -> expansion.reads.checkAgainBeforeRun(host, read, found));
        return output.map(CommandResult::stdout).orElse("");
    }
}
