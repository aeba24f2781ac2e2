package dev.runbook.node.sim;

import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.action.ChangedPaths;
import dev.runbook.model.action.FileAction;
import java.util.List;

/** What file actions do to a simulated node. */
final class SimFileActions {
    private final SimNode node;
    private final SimTree tree;

    SimFileActions(SimNode node) {
        this.node = node;
        this.tree = node.tree;
    }

    ActionResult apply(FileAction action, boolean half) {
        for (var path : ChangedPaths.of(action)) {
            var fixed = node.seeded().fixed(path).or(() -> node.seeded().fixed(SimTree.parent(path)));
            if (fixed.isPresent()) {
                return SimTree.failed(path + " cannot be changed: " + fixed.get());
            }
        }
        return switch (action) {
            case FileAction.MakeFolder make -> tree.makeFolder(make);
            case FileAction.RemoveEmptyFolder remove -> tree.removeEmptyFolder(remove.path());
            case FileAction.RemoveSent remove -> removeSent(remove.path());
            case FileAction.MovePath move -> move(move);
            case FileAction.CreateFile create -> tree.createFile(create);
            case FileAction.ReplaceFile replace -> tree.replaceFile(replace, half);
            case FileAction.UndoReplaceFile undo -> tree.undoReplaceFile(undo);
            case FileAction.CopyReplacing copy -> copy(copy);
            case FileAction.PlaceFile place -> tree.placeFile(place);
            case FileAction.ReplaceExpiredCertificate(var place) -> tree.placeFile(place);
            case FileAction.UndoPlaceFile undo -> tree.undoPlaceFile(undo);
            case FileAction.MatchAttributes match -> tree.matchAttributes(match);
            case FileAction.UnpackFolder unpack -> unpackFolder(unpack);
            case FileAction.UnpackFiles unpack -> unpackFiles(unpack);
        };
    }

    private ActionResult move(FileAction.MovePath move) {
        if (node.services.disturbs(move.from()) || node.services.disturbs(move.to())) {
            node.cluster().violation(node.name() + " moves " + move.from() + " below a running member");
        }
        return tree.move(move.from(), move.to());
    }

    private ActionResult copy(FileAction.CopyReplacing copy) {
        if (tree.there(copy.copy())) {
            return SimTree.already();
        }
        var file = tree.thing(copy.path()).filter(found -> found.content().contains(copy.part()));
        file.ifPresent(found ->
                tree.setUp(copy.copy(), found.content().replace(copy.part(), copy.replacement()), found.attributes()));
        return file.isPresent()
                ? SimTree.done()
                : SimTree.refused(copy.path() + " has changed since the plan was made");
    }

    private ActionResult removeSent(String path) {
        return path.contains("runbook-")
                ? tree.removeAll(List.of(path, path + ".part"))
                : SimTree.refused(path + " is in no folder of the run");
    }

    /** The content of an archive is unknown here: its folders are made as private ones. */
    private ActionResult unpackFolder(FileAction.UnpackFolder unpack) {
        return tree.there(unpack.archive())
                ? tree.makeFolder(new FileAction.MakeFolder(unpack.path(), Attributes.PRIVATE_FOLDER))
                : SimTree.refused(unpack.archive() + " is not there");
    }

    /** A file's content is the archive's hash with its path. */
    private ActionResult unpackFiles(FileAction.UnpackFiles unpack) {
        if (tree.there(unpack.into())) {
            return SimTree.already();
        }
        var archive = tree.content(unpack.archive());
        if (archive.isEmpty() || !tree.there(SimTree.parent(unpack.into()))) {
            return SimTree.refused(unpack.archive() + " or the folder for " + unpack.into() + " is not there");
        }
        tree.setUp(unpack.into(), SimTree.FOLDER, Attributes.PRIVATE_FOLDER);
        for (var path : unpack.paths()) {
            var name = path.substring(path.lastIndexOf('/'));
            tree.setUp(unpack.into() + name, archive.get() + path, Attributes.PRIVATE_FILE);
        }
        return SimTree.done();
    }
}
