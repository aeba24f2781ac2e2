package dev.runbook.engine.runtime.simulator;

import java.util.List;
import java.util.Set;

/** Simulates the plain forms of the commands that create, move and remove paths. The commands never fail. */
record SimulatedFileCommands(SimulatedFileSystem tree) {
    private static final Set<String> KNOWN_OPTIONS = Set.of("--", "-f", "-r", "-rf", "-fr", "-p", "-s", "-T", "-sT");

    /** Applies the effect of a command. Returns false if the command or one of its arguments is not simulated. */
    boolean run(List<String> argv) {
        var arguments = argv.subList(1, argv.size());
        var options = arguments.stream().filter(word -> word.startsWith("-")).toList();
        var operands = arguments.stream().filter(word -> !word.startsWith("-")).toList();
        if (operands.isEmpty() || !KNOWN_OPTIONS.containsAll(options)) {
            return false;
        }
        if (argv.getFirst().equals("ln")) {
            return (options.contains("-s") || options.contains("-sT")) && link(operands);
        }
        if (!operands.stream().allMatch(path -> path.startsWith("/"))) {
            return false;
        }
        switch (argv.getFirst()) {
            case "touch" -> operands.forEach(path -> create(tree.resolve(path), ""));
            case "mkdir" -> operands.forEach(path -> create(tree.resolve(path), SimulatedFileSystem.DIRECTORY));
            case "rm" -> {
                var _ = tree.removeAll(
                        operands.stream().map(tree::resolveParents).toList());
            }
            case "rmdir" ->
                operands.forEach(path -> {
                    var _ = tree.removeEmptyDirectory(tree.resolveParents(path));
                });
            case "mv" -> {
                return move(operands);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean link(List<String> operands) {
        if (operands.size() != 2 || !operands.getLast().startsWith("/") || tree.exists(operands.getLast())) {
            return false;
        }
        create(tree.resolveParents(operands.getLast()), SimulatedFileSystem.LINK + operands.getFirst());
        return true;
    }

    private boolean move(List<String> operands) {
        if (operands.size() != 2 || !tree.exists(operands.getFirst()) || tree.isDirectory(operands.getLast())) {
            return false;
        }
        tree.renamePath(tree.resolveParents(operands.getFirst()), tree.resolveParents(operands.getLast()));
        return true;
    }

    /** Creates a path if it is missing. A simulated host lacks most directories of a real one, so parents are added. */
    private void create(String path, String content) {
        if (!tree.exists(path)) {
            create(SimulatedFileSystem.getParentPath(path), SimulatedFileSystem.DIRECTORY);
            tree.putWithDefaultAttributes(path, content);
        }
    }
}
