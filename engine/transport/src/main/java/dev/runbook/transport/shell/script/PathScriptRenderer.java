package dev.runbook.transport.shell.script;

import static dev.runbook.transport.shell.script.ScriptArguments.computeSha256;
import static dev.runbook.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.Secrets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders the actions of the copy, template and file steps as calls to the functions in {@code paths.sh}. */
public final class PathScriptRenderer {
    private static final Pattern VALIDATOR_PART = Pattern.compile("%[s%]|[^%]+");

    private PathScriptRenderer() {}

    static List<String> render(PathAction action, Secrets secrets) {
        return switch (action) {
            case PathAction.WriteFile write -> {
                var text = secrets.substituteSecretValues(write.content());
                yield renderCallWithAttributes(
                        "rb_write_file",
                        action,
                        write.attributes(),
                        write.fileName().orElse(""),
                        write.content().findPlainText().isPresent() ? "public" : "secret",
                        text,
                        Integer.toString(text.getBytes(StandardCharsets.UTF_8).length),
                        computeSha256(text));
            }
            case PathAction.WriteUploadedFile write ->
                renderCallWithAttributes(
                        "rb_write_file",
                        action,
                        write.attributes(),
                        write.fileName(),
                        "upload",
                        write.uploadName(),
                        Long.toString(write.size()),
                        write.sha256());
            case PathAction.CopyHostPath copy ->
                renderCallWithAttributes(
                        "rb_copy_host_path",
                        action,
                        copy.attributes(),
                        copy.fileName(),
                        normalizePath(copy.source()),
                        copy.isSecret() ? "secret" : "public",
                        copy.sha256().orElse(""));
            // This query only reads the file. One byte more than the limit shows that the file is too large.
            case PathAction.EditFile _ ->
                List.of(
                        "rb_read_editable_file",
                        normalizePath(action.path()),
                        Integer.toString(PathAction.EditFile.MAX_BYTES + 1));
            case PathAction.SetTreeAttributes _ ->
                renderCallWithAttributes("rb_set_tree_attributes", action, action.attributes());
            case PathAction.EnsureDirectory ensure ->
                renderCallWithAttributes(
                        "rb_ensure_directory",
                        action,
                        ensure.attributes(),
                        ensure.updatesExisting() ? "update" : "keep");
            case PathAction.TouchPath touch -> renderCallWithAttributes("rb_touch_path", action, touch.attributes());
            case PathAction.SetPathAttributes set ->
                renderCallWithAttributes(
                        "rb_set_path_attributes",
                        action,
                        set.attributes(),
                        switch (set.expected()) {
                            case FILE -> "file";
                            case FILE_OR_DIRECTORY -> "any";
                            case OPTIONAL_TARGET -> "optional";
                        });
            case PathAction.EnsureLink link ->
                renderCall(
                        "rb_ensure_link",
                        action,
                        link.replacesFile().orElse(false) ? List.of(link.target(), "replace") : List.of(link.target()));
            case PathAction.ExtractArchive extract -> {
                extract.options().validate();
                yield renderCallWithAttributes(
                        "rb_extract_archive",
                        action,
                        extract.attributes(),
                        normalizePath(extract.source()),
                        extract.creates().orElse(""),
                        ScriptArguments.validateName(extract.receipt()),
                        ScriptArguments.formatSeconds(extract.deadline()),
                        extract.options()
                                .toTarArguments()
                                .map(ShellQuoter::quoteAll)
                                .orElse("unsupported"),
                        extract.options()
                                .toZipArguments("archive")
                                .map(ShellQuoter::quoteAll)
                                .orElse("unsupported"));
            }
            case PathAction.RemovePath _ -> renderCall("rb_remove_path", action, List.of());
        };
    }

    /**
     * Renders the call that completes an edit.
     *
     * @param content the content that the host has reported, or empty if the file does not exist
     * @throws IllegalArgumentException if the content cannot be edited
     */
    public static List<String> renderEditCompletion(
            PathAction.EditFile action, Optional<byte[]> content, Secrets secrets) {
        if (content.isEmpty() && action.ifMissing() == PathAction.EditFile.IfMissing.FAIL) {
            throw new IllegalArgumentException(
                    action.path() + " does not exist. Correct the path, or set `create: true`");
        }
        if (content.isEmpty() && action.ifMissing() == PathAction.EditFile.IfMissing.SKIP) {
            return List.of("rb_exit_already_done");
        }
        var before = content.orElse(new byte[0]);
        if (before.length > PathAction.EditFile.MAX_BYTES) {
            throw new IllegalArgumentException(action.path() + " is larger than "
                    + (PathAction.EditFile.MAX_BYTES >> 20) + " MiB, which is the limit for an edit");
        }
        var text = action.edit().text();
        var after = action.edit().apply(before, secrets.substituteSecretValues(text));
        return renderCallWithAttributes(
                "rb_edit_file",
                action,
                action.attributes(),
                text.findPlainText().isPresent() ? "public" : "secret",
                content.isPresent() ? computeSha256(before) : "missing",
                Base64.getEncoder().encodeToString(after),
                Integer.toString(after.length),
                computeSha256(after));
    }

    private static List<String> renderCallWithAttributes(
            String function, PathAction action, RequestedFileAttributes attributes, String... arguments) {
        // The shell evaluates the mode as a number, and the action may come from a journal on a host.
        attributes.validate();
        var requested = List.of(
                action instanceof PathAction.CopyHostPath copy && copy.preservesMode()
                        ? "preserve"
                        : attributes
                                .mode()
                                .map(mode -> String.join(",", FileMode.expand(mode, 0)))
                                .orElse(""),
                attributes.formatOwner().orElse(""),
                attributes.formatGroup().orElse(""));
        var call = new ArrayList<>(renderWriteOptions(action.writeOptions()));
        if (attributes.ownerName().isPresent() || attributes.groupName().isPresent()) {
            call.add("rb_with_account_ids");
        }
        call.addAll(renderCall(function, action, concatArguments(requested, List.of(arguments))));
        return call;
    }

    private static List<String> renderWriteOptions(WriteOptions options) {
        if (options.equals(WriteOptions.NONE)) {
            return List.of();
        }
        return List.of(
                "rb_with_write_options",
                options.keepsExisting() ? "keep" : "replace",
                options.validator().stream()
                        .flatMap(validator -> validator.argv().stream())
                        .map(PathScriptRenderer::quoteValidatorArgument)
                        .collect(Collectors.joining(" ")),
                options.validator()
                        .map(validator -> ScriptArguments.formatSeconds(validator.timeout()))
                        .orElse(""));
    }

    private static String quoteValidatorArgument(String argument) {
        return argument.isEmpty()
                ? "''"
                : VALIDATOR_PART
                        .matcher(argument)
                        .results()
                        .map(MatchResult::group)
                        .map(part -> part.equals("%s") ? "\"$1\"" : ShellQuoter.quote(part.replace("%%", "%")))
                        .collect(Collectors.joining());
    }

    private static List<String> renderCall(String function, PathAction action, List<String> arguments) {
        return concatArguments(
                List.of(function, Integer.toString(action.number()), normalizePath(action.path())), arguments);
    }
}
