package dev.runbook.cli.differential;

import static dev.runbook.cli.differential.HostFiles.NEIGHBOUR;
import static dev.runbook.cli.differential.HostFiles.WRITE;
import static dev.runbook.cli.differential.HostFiles.parentOf;
import static dev.runbook.cli.differential.NeighbourScenarioGenerator.SITE;

import dev.runbook.cli.differential.HostFiles.DirectoryEntry;
import dev.runbook.cli.differential.NeighbourScenarioGenerator.Setting;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Chooses the moves of an unprivileged account and of an administrator, from the files that the host has now. */
final class Neighbours {
    /** A shell script, the account that runs it, and the edit that a rollback must respect. */
    record Move(String account, String script, Optional<Edit> edit) {}

    /** An edit of the administrator. */
    sealed interface Edit {
        /** A unique text in a file, which remains in place if the file is renamed. */
        record Text(String text) implements Edit {}

        /**
         * A state of one path.
         *
         * @param text a text that a retained copy must contain if the state is reverted
         */
        record State(String description, String path, Predicate<HostFiles> holds, Optional<String> text)
                implements Edit {}
    }

    private final Setting setting;
    private final SplittableRandom random;
    private int number;

    Neighbours(Setting setting, SplittableRandom random) {
        this.setting = setting;
        this.random = random;
    }

    /** Returns the next move, which prefers the given paths and the directories above them. */
    Optional<Move> chooseMove(HostFiles files, List<String> preferred) {
        number++;
        boolean changesAccounts =
                setting.scenario().steps().stream().anyMatch(step -> NamedPaths.isSystemFile(step, "/etc/passwd"));
        if (chance(changesAccounts ? 30 : 2)) {
            return Optional.of(chooseAccountEdit());
        }
        return chance(65) ? chooseUnprivilegedMove(files, preferred) : chooseFileEdit(files, preferred);
    }

    private Optional<Move> chooseUnprivilegedMove(HostFiles files, List<String> preferred) {
        Predicate<String> isRenamable = path -> files.get(parentOf(path)).allows(WRITE) && !path.startsWith("/tmp/");
        return pickPath(
                        files,
                        preferred,
                        path -> !path.endsWith("/tmp")
                                && files.isReachable(path)
                                && (isRenamable.test(path) || files.get(path).allows(WRITE)))
                .map(path ->
                        isRenamable.test(path) && chance(75) ? chooseRename(files, path) : chooseWrite(files, path))
                .map(script -> new Move("neighbour", script, Optional.empty()));
    }

    private String chooseRename(HostFiles files, String path) {
        var moved = parentOf(path) + "/moved" + number;
        var rename = "mv -T %s %s".formatted(path, moved);
        boolean isDirectory = files.get(path).isDirectory();
        int choice = random.nextInt(100);
        if (choice < 50) {
            var name = path.startsWith(setting.area() + "/") && !HostFiles.belongsToRun(path)
                    ? path.substring(setting.area().length())
                    : isDirectory ? "/conf" : "/a";
            return "%s; ln -s %s %s".formatted(rename, choice < 43 ? setting.vault() + name : moved, path);
        }
        var ofRoot = pick(files.entries().keySet().stream()
                .filter(other -> parentOf(other).equals(parentOf(path)) && !other.equals(path))
                .filter(other -> files.get(other).owner() == 0
                        && files.get(other).kind() == files.get(path).kind())
                .toList());
        if (choice < 72 && ofRoot.isPresent()) {
            return "%s; mv -T %s %s".formatted(rename, ofRoot.get(), path);
        } else if (choice < 85) {
            return rename
                    + (chance(80) == isDirectory ? "; mkdir %s; " + write("%1$s/a") : "; " + write("%s"))
                            .formatted(path);
        }
        return choice < 93 ? rename : "rm -r " + path;
    }

    private String chooseWrite(HostFiles files, String path) {
        var entry = files.get(path);
        if (entry.isDirectory()) {
            var name = pick(List.of("/a", "/b", "/new", "/copy", "/home")).orElseThrow();
            return chance(50)
                    ? write(path + name)
                    : "ln -sT %s %s".formatted(setting.vault() + (chance(50) ? "/a" : "/conf"), path + name);
        }
        if (entry.isFile() && entry.owner() == NEIGHBOUR && chance(30)) {
            return chance(50) ? "chmod 4777 " + path : "ln %s %s/linked%d".formatted(path, parentOf(path), number);
        }
        return write(path);
    }

    private String write(String path) {
        return "echo neighbour-" + number + ". >>" + path;
    }

    private Optional<Move> chooseFileEdit(HostFiles files, List<String> preferred) {
        var tops =
                List.of(setting.area(), SITE, "/etc/sudoers.d", "/etc/app", "/etc/broken", "/var/lib/app", "/home/app");
        return pickPath(
                        files,
                        preferred,
                        path -> NamedPaths.isCovered(path, tops)
                                && !HostFiles.belongsToRun(path)
                                && !files.get(path).isLink())
                .map(path -> chooseFileEdit(path, files.get(path)));
    }

    private Move chooseFileEdit(String path, DirectoryEntry entry) {
        var text = "administrator-" + number + ".";
        var edit = new Edit.Text(text);
        int choice = random.nextInt(100);
        if (entry.isDirectory()) {
            return administer("echo %s >%s/added%d".formatted(text, path, number), edit);
        } else if (choice < 50) {
            return administer("echo %s >>%s".formatted(text, path), edit);
        } else if (choice < 80) {
            return administer("echo %s >%s.new; mv -T %2$s.new %2$s".formatted(text, path), edit);
        } else if (choice < 90) {
            // No step sets this mode.
            return changeState(
                    "chmod 400 " + path,
                    path,
                    files -> files.find(path).filter(now -> now.mode() == 0400).isPresent());
        }
        return changeState("rm " + path, path, files -> files.find(path).isEmpty());
    }

    private Move chooseAccountEdit() {
        var text = "administrator-" + number + ".";
        var user = pick(List.of("member", "member", "app", "service", "leaver")).orElseThrow();
        var member = chance(50) ? "member" : "neighbour";
        return switch (random.nextInt(6)) {
            case 0 -> setAccountField("useradd -lm -c %s added%d".formatted(text, number), "/etc/passwd", text);
            case 1 -> setAccountField("usermod -c %s %s".formatted(text, user), "/etc/passwd", text);
            case 2 -> setAccountField("usermod -p %s %s".formatted(text, user), "/etc/shadow", text);
            case 3 ->
                changeState(
                        "userdel guest",
                        "/etc/passwd",
                        files -> !files.readText("/etc/passwd").contains("guest:"));
            case 4 ->
                changeState(
                        "rm /etc/sudoers.d/guest",
                        "/etc/sudoers.d/guest",
                        files -> files.find("/etc/sudoers.d/guest").isEmpty());
            default ->
                changeState(
                        "gpasswd -d " + member + " wheel",
                        "/etc/group",
                        files -> files.readText("/etc/group")
                                .lines()
                                .noneMatch(line -> line.startsWith("wheel:") && line.contains(member)));
        };
    }

    private static Move setAccountField(String script, String file, String text) {
        return administer(
                script,
                new Edit.State(script, file, files -> files.readText(file).contains(text), Optional.of(text)));
    }

    private static Move changeState(String script, String path, Predicate<HostFiles> holds) {
        return administer(script, new Edit.State(script, path, holds, Optional.empty()));
    }

    private static Move administer(String script, Edit edit) {
        return new Move("root", script, Optional.of(edit));
    }

    private Optional<String> pickPath(HostFiles files, List<String> preferred, Predicate<String> isEligible) {
        var eligible = files.entries().keySet().stream().filter(isEligible).toList();
        var near = eligible.stream()
                .filter(path -> preferred.stream().anyMatch(other -> Scenario.isAtOrBelow(other, path)))
                .toList();
        return pick(!near.isEmpty() && chance(85) ? near : eligible);
    }

    private Optional<String> pick(List<String> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(random.nextInt(values.size())));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
