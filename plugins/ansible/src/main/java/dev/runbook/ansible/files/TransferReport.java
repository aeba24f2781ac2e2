package dev.runbook.ansible.files;

import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of a step that puts a file at a destination, which may be a directory. */
class TransferReport extends PathReport {
    /** The differences and the fields that {@code copy} and {@code template} share. */
    static final ModuleReference REFERENCE = FileArguments.REFERENCE
            .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
            .limits("follow", SharedNotes.DIFFERENT_FOLLOW_OF_COPY)
            .returns("dest", ModuleReference.ALWAYS)
            .returns("uid gid owner group mode size state", ModuleReference.ON_DEMAND)
            .returns("checksum md5sum backup_file", ModuleReference.ON_DEMAND)
            .returns("diff", SharedNotes.SUPPLIED_DIFF)
            .lacks("src", SharedNotes.MISSING_SRC);

    private final Optional<String> fileName;
    private @Nullable String writtenPath;

    /** Creates a report for a file that keeps the name {@code fileName} in a directory. */
    TransferReport(ModuleContext context, FileRequest request, Optional<String> fileName, String observable) {
        super(context, request, STATUS_FIELDS + " md5sum backup_file " + observable);
        this.fileName = fileName;
        constants.put("dest", request.path());
    }

    static String toFileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    @Override
    String subject() {
        if (writtenPath == null) {
            writtenPath = fileName.map(this::findWrittenPath).orElse(request.path());
        }
        return writtenPath;
    }

    private String findWrittenPath(String name) {
        var prefix = request.path().endsWith("/") ? request.path() : request.path() + "/";
        var script = "if [ -d \"$0\" ]; then echo tree; elif [ -d \"${0%/*}/\" ]; then echo inside; fi";
        var answer = context.host()
                .read(ModuleHost.createScript(script, prefix + name))
                .map(CommandResult::stdout)
                .orElse("");
        if (answer.isEmpty()) {
            return request.path();
        }
        // For a directory with several files, Ansible reports the directory that has received it.
        return answer.strip().equals("tree") ? prefix : prefix + name;
    }

    /** The field {@code dest} depends on whether the destination is a directory, which a later task may move. */
    @Override
    public boolean readsHost() {
        return super.readsHost() || (fileName.isPresent() && context.usesResultField("dest"));
    }

    @Override
    public void addFields(Ending ending, Map<Object, Object> result) {
        if (!ending.hasFailed() && context.keywords().registersResult()) {
            constants.put("dest", subject());
        }
        super.addFields(ending, result);
    }

    @Override
    void findDiff(PathInspector.Snapshot earlier) {
        var content = context.keywords().showsDiff() ? compareContent(earlier).orElse(null) : null;
        if (content == null) {
            return;
        }
        boolean isNew = earlier.get("state").equals("absent");
        if (!differs(content) && !isNew) {
            setDiff(Optional.of(createInspector().comparePath(earlier)));
            return;
        }
        if (!isNew) {
            content.put("before_header", subject());
        }
        content.put("after_header", request.source().orElseGet(this::subject));
        setDiff(Optional.of(List.of(content)));
    }
}
