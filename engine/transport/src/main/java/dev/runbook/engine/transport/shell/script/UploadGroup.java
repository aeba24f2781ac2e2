package dev.runbook.engine.transport.shell.script;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.transport.ActionBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Consecutive writes whose small text files are sent in one script, so that the writes can form a {@link WriteGroup}.
 * The files are read during the run, because they may be private and must stay out of plans and journals.
 *
 * @param writes the writes without their uploads, in a batch of their own whose indexes start at 0
 */
public record UploadGroup(List<Upload> uploads, WriteGroup writes) {
    // These bound the memory for each host. A larger file also gains from the compression of an ordinary upload.
    private static final int MAX_FILE_BYTES = 64 << 10;
    private static final int MAX_GROUP_BYTES = 512 << 10;

    /** The content for the upload at an index of the original batch. */
    public record Upload(int index, String path, String text) {
        @Override
        public String toString() {
            return path;
        }
    }

    /** Returns the group that starts with the upload at an index, or empty if it would have fewer than two writes. */
    public static Optional<UploadGroup> find(ActionBatch batch, int from) {
        var actions = batch.actions();
        var uploads = new ArrayList<Upload>();
        var writes = new ArrayList<Action>();
        var numbers = new ArrayList<Long>();
        var records = new ArrayList<String>();
        long bytes = 0;
        int index = from;
        while (index < actions.size() && writes.size() < WriteGroup.MAX_WRITES && bytes < MAX_GROUP_BYTES) {
            if (actions.get(index) instanceof SendFile send
                    && index + 1 < actions.size()
                    && actions.get(index + 1) instanceof PathAction write
                    && write.goal() instanceof PathAction.Upload goal
                    && goal.source().equals(send.path())) {
                var text = readSmallText(send).orElse(null);
                if (text == null) {
                    break;
                }
                var content = new PathAction.Text(Optional.of(goal.fileName()), SecretText.of(text));
                var inlined = new PathAction(write.path(), content, write.attributes(), write.options());
                if (!WriteGroup.canJoin(inlined)) {
                    break;
                }
                uploads.add(new Upload(index, send.path(), text));
                writes.add(inlined);
                bytes += send.size();
                index++;
            } else if (WriteGroup.canJoin(actions.get(index))) {
                writes.add(actions.get(index));
            } else {
                break;
            }
            numbers.add(batch.numbers().get(index));
            records.add(batch.records().get(index));
            index++;
        }
        if (writes.size() < 2) {
            return Optional.empty();
        }
        var ownBatch = new ActionBatch(batch.run(), batch.epoch(), numbers, records, writes);
        return Optional.of(new UploadGroup(uploads, new WriteGroup(ownBatch, 0, writes.size())));
    }

    private static Optional<String> readSmallText(SendFile send) {
        if (send.size() > MAX_FILE_BYTES
                || send.stored().isPresent()
                || send.heldBy().isPresent()
                || send.sharedAt().isPresent()
                || !PathAction.isStaged(send.path())
                || !Files.isRegularFile(send.source())) {
            return Optional.empty();
        }
        try (var input = Files.newInputStream(send.source())) {
            var text = new String(input.readNBytes(MAX_FILE_BYTES + 1), StandardCharsets.UTF_8);
            // The hash differs if the file is not UTF-8, or has changed since planning.
            return text.indexOf(0) < 0 && Sha256.hashText(text).equals(send.sha256())
                    ? Optional.of(text)
                    : Optional.empty();
        } catch (IOException e) {
            // The ordinary upload reports the error.
            return Optional.empty();
        }
    }

    /** Renders the query that completes all uploads. A write that is repeated alone reads the uploaded file. */
    public String renderUploads(int index) {
        var call = new ArrayList<>(List.of("rb_store_uploads"));
        for (var upload : uploads) {
            call.add(ScriptArguments.normalizePath(upload.path()));
            call.add(upload.text());
        }
        return BatchScriptRenderer.renderQuery(index, call);
    }

    /** Renders the query that deletes the uploads from an index on. They have no result, so no rollback deletes them. */
    public String renderDiscard(int index) {
        var call = new ArrayList<>(List.of("rb_discard_uploads"));
        for (var upload : uploads) {
            if (upload.index() >= index) {
                call.add(ScriptArguments.normalizePath(upload.path()));
            }
        }
        return BatchScriptRenderer.renderQuery(index, call);
    }
}
