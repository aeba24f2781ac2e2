package dev.runbook.engine.transport.shell;

import com.google.common.collect.Comparators;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.engine.transport.SessionLimits;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Keeps confidential and large data out of the shells whose streams sudo records. It only refuses, and offers no other
 * path, because that log is an audit control. For a shell without such a log, no method sends a request.
 */
final class SudoLogGuard {
    /** Larger data could fill the log, and sudo refuses every command while it cannot write there. */
    private static final long MAX_BYTES = 1 << 20;

    /** {@code session.sh} looks for the same text in the files of a host. */
    private static final Pattern PRIVATE_KEY = Pattern.compile("PRIVATE KEY-----|client-key-data");

    /** Requires the start of the key itself, because commands often search for the header of a key. */
    private static final Pattern KEY_IN_COMMAND =
            Pattern.compile("BEGIN [A-Z ]*PRIVATE KEY-----(?:\\s|\\\\n)+[\\w+/]{20}|client-key-data: *[\\w+/]{40}");

    /** The words of commands that print the files which their arguments name. The script of a module has its name. */
    private static final List<String> FILE_PRINTERS = List.of("cat", "slurp");

    private static final Pattern PRINTING_SCRIPT = Pattern.compile("\\s*cat\\s+(/\\S+)\\s*");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private volatile SudoLogPolicy policy = SudoLogPolicy.REFUSE;

    SudoLogPolicy policy() {
        return policy;
    }

    synchronized void relax(SudoLogPolicy other) {
        policy = Comparators.max(policy, other);
    }

    boolean appliesTo(RemoteShellSession shell) {
        return policy == SudoLogPolicy.REFUSE && shell.limits().hasSudoLog();
    }

    /** Throws if the output of the shell must not carry the given data. */
    void checkOutput(RemoteShellSession shell, String data) throws SudoLogException {
        if (appliesTo(shell) && shell.limits().logsOutput()) {
            throw new SudoLogException(shell.limits(), data);
        }
    }

    /** Throws if the output of the shell must not carry the file. The shell must be idle. */
    void checkRead(RemoteShellSession shell, String path) throws SudoLogException, ShellDisconnectedException {
        if (appliesTo(shell) && shell.limits().logsOutput()) {
            requirePublicFiles(shell, List.of(path));
        }
    }

    /** Returns the refusal for each query that must not be sent. The shell must be idle. */
    Map<HostQuery, SudoLogException> checkQueries(RemoteShellSession shell, List<HostQuery> queries)
            throws ShellDisconnectedException {
        if (!appliesTo(shell)) {
            return Map.of();
        }
        var limits = shell.limits();
        var refusals = new HashMap<HostQuery, SudoLogException>();
        var confidential = listConfidentialFiles(
                shell,
                limits.logsOutput()
                        ? queries.stream()
                                .flatMap(query -> listPrintedFiles(query).stream())
                                .toList()
                        : List.of());
        for (var query : queries) {
            if (limits.logsInput()
                    && query instanceof PluginQuery plugin
                    && plugin.call().streamSecretNames().findAny().isPresent()) {
                refusals.put(query, new SudoLogException(limits, "a secret"));
            }
            listPrintedFiles(query).stream()
                    .filter(confidential::contains)
                    .forEach(path -> refusals.put(query, refuseFile(limits, path)));
        }
        return Collections.unmodifiableMap(refusals);
    }

    /**
     * Throws if one of the actions must not run in the shell. The shell must be idle.
     *
     * @param secrets the secrets of the host, which every command of an author receives to mask its output
     */
    void checkActions(RemoteShellSession shell, List<Action> actions, Secrets secrets)
            throws SudoLogException, ShellDisconnectedException {
        if (!appliesTo(shell)) {
            return;
        }
        var limits = shell.limits();
        var files = new ArrayList<String>();
        for (var action : actions) {
            var data = findSecretInInputAndOutput(action)
                    .or(() -> limits.logsInput() ? findInput(action, actions, secrets) : Optional.empty())
                    .or(() -> limits.logsOutput() ? findOutput(action) : Optional.empty());
            if (data.isPresent()) {
                throw new SudoLogException(limits, data.get());
            }
            if (action instanceof PathAction change && isEditedOnController(change)) {
                files.add(change.path());
            } else if (limits.logsOutput()) {
                files.addAll(listPrintedFiles(action));
            }
        }
        requirePublicFiles(shell, files);
    }

    /** Like {@link #checkActions}, for a shell that receives only the uploads among the actions. */
    void checkUploads(RemoteShellSession shell, List<Action> actions) throws SudoLogException {
        if (!appliesTo(shell) || !shell.limits().logsInput()) {
            return;
        }
        for (var action : actions) {
            boolean isUpload = action.hasEffect(Effect.ReceivesFile.class)
                    || (action instanceof PathAction write && write.goal() instanceof PathAction.Upload);
            var data = isUpload ? findInput(action, actions, Secrets.NONE) : Optional.<String>empty();
            if (data.isPresent()) {
                throw new SudoLogException(shell.limits(), data.get());
            }
        }
    }

    private static Optional<String> findSecretInInputAndOutput(Action action) {
        if (action instanceof PathAction change) {
            return isEditedOnController(change) && isConfidential(change)
                    ? Optional.of(describeFile(change.path()))
                    : Optional.empty();
        }
        return action instanceof RunCommandAction && action.isConcealed()
                ? Optional.of("the values of a task with `no_log`")
                : Optional.empty();
    }

    private static Optional<String> findInput(Action action, List<Action> all, Secrets secrets) {
        return switch (action) {
            case TransferAction.SendFile send ->
                isPublicUpload(send, all)
                        ? Optional.empty()
                        : Optional.of(describeFile(String.valueOf(send.source().getFileName())));
            case TransferAction.RelayFile relay -> Optional.of(describeFile(relay.source()));
            case PathAction change -> {
                boolean isRefused = switch (change.goal()) {
                    case PathAction.Text text ->
                        isConfidential(change) || !isPublicText(text.content().toString());
                    case PathAction.Upload _ -> isConfidential(change);
                    case PathAction.Edit edit ->
                        !isPublicText(edit.edit().text().toString());
                    case PathAction.Goal _ -> false;
                };
                yield isRefused ? Optional.of(describeFile(change.path())) : Optional.empty();
            }
            case RunCommandAction command
            when command.options().isPresent() && !secrets.listMaskedStrings().isEmpty() -> Optional.of("a secret");
            case RunCommandAction command
            when KEY_IN_COMMAND
                    .matcher(command.argv() + " " + command.options())
                    .find() -> Optional.of("a private key in a command");
            case Action _ ->
                isConfidential(action) || action.hasEffect(Effect.SendsSecret.class)
                        ? Optional.of("a secret")
                        : Optional.empty();
        };
    }

    private static Optional<String> findOutput(Action action) {
        return action instanceof WaitForProbeAction wait
                        && wait.probe() instanceof PluginProbe probe
                        && probe.runsOnController()
                ? Optional.of("the private key with which the controller checks a service")
                : Optional.empty();
    }

    private static boolean isConfidential(Action action) {
        return action.isConcealed() || action.streamSecretNames().findAny().isPresent();
    }

    private static boolean isEditedOnController(PathAction change) {
        return change.goal() instanceof PathAction.Edit edit && !(edit.edit() instanceof HostSideReplacement);
    }

    private static boolean isPublicText(String text) {
        return text.length() <= MAX_BYTES && !PRIVATE_KEY.matcher(text).find();
    }

    /** Only the upload of an ordinary file can be public. Its write tells whether the destination is private. */
    private static boolean isPublicUpload(TransferAction.SendFile send, List<Action> all) {
        boolean isWritten = all.stream()
                .anyMatch(action -> action instanceof PathAction write
                        && write.goal() instanceof PathAction.Upload upload
                        && upload.source().equals(send.path()));
        if (!isWritten || send.size() > MAX_BYTES) {
            return false;
        }
        try {
            return isPublicText(Files.readString(send.source(), StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            // An earlier step may create the file. The check is repeated before the upload.
            return true;
        }
    }

    private static List<String> listPrintedFiles(HostQuery query) {
        return switch (query) {
            case HostQuery.TextFileQuery read -> List.of(read.path());
            case HostQuery.FileBlocksQuery read -> List.of(read.path());
            case PluginQuery plugin -> plugin.listPrintedFiles();
            case HostQuery _ -> List.of();
        };
    }

    private static List<String> listPrintedFiles(Action action) {
        return switch (action) {
            case TransferAction.FetchFile fetch -> List.of(fetch.path());
            case RunCommandAction command -> listPrintedFiles(command.argv());
            case Action _ -> List.of();
        };
    }

    /** Finds the usual ways to print a file. The plan warns that other commands can print secrets too. */
    private static List<String> listPrintedFiles(List<String> argv) {
        var paths = new ArrayList<>(argv.stream()
                .dropWhile(word -> !FILE_PRINTERS.contains(word))
                .filter(word -> word.startsWith("/"))
                .toList());
        for (var word : argv) {
            var script = PRINTING_SCRIPT.matcher(word);
            if (script.matches()) {
                paths.add(script.group(1));
            }
        }
        return paths;
    }

    private static void requirePublicFiles(RemoteShellSession shell, List<String> paths)
            throws SudoLogException, ShellDisconnectedException {
        var confidential = listConfidentialFiles(shell, paths);
        if (!confidential.isEmpty()) {
            throw refuseFile(shell.limits(), confidential.getFirst());
        }
    }

    private static List<String> listConfidentialFiles(RemoteShellSession shell, List<String> paths)
            throws ShellDisconnectedException {
        if (paths.isEmpty()) {
            return paths;
        }
        var call = new ArrayList<>(List.of("rb_list_confidential_files", Long.toString(MAX_BYTES)));
        call.addAll(paths);
        var result = shell.query(call, Deadline.after(TIMEOUT));
        var found = List.of(result.decodeOutput().split("\0", -1));
        return result.status() == 0 ? paths.stream().filter(found::contains).toList() : paths;
    }

    private static SudoLogException refuseFile(SessionLimits limits, String path) {
        return new SudoLogException(limits, describeFile(path));
    }

    static String describeFile(String path) {
        return "the confidential or large file " + path;
    }
}
