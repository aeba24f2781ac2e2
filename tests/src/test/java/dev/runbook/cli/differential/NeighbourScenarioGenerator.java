package dev.runbook.cli.differential;

import static dev.runbook.cli.differential.HostFiles.NEIGHBOUR;

import dev.runbook.cli.differential.Scenario.InitialPath;
import dev.runbook.cli.differential.Scenario.Kind;
import dev.runbook.cli.differential.Scenario.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates a scenario for an {@link IsolatedHost}. The steps act on an area that the neighbour can write to, and on
 * {@link #SITE}. No step names the vault, which belongs to root. All three use the same few names, so that a misdirected
 * change usually finds a file.
 */
final class NeighbourScenarioGenerator {
    /** A directory that only root can write to, unless a step grants access. */
    static final String SITE = "/etc/site";

    /** The file that the neighbour edits while a package is being installed. */
    static final String EDITED_DURING_INSTALLATION = "/etc/team/conf/a";

    private static final List<String> DIRECTORIES = List.of("/conf", "/conf/sub");
    private static final List<String> FILES = List.of("/a", "/conf/a", "/conf/b", "/conf/sub/a");
    private static final String ARCHIVES = "/var/cache/apt/archives/";

    /**
     * A scenario and its two directories.
     *
     * @param setUp a script that runs before the initial tree is created
     */
    record Setting(Scenario scenario, String setUp, String area, String vault) {}

    private final SplittableRandom random;
    private final List<InitialPath> tree = new ArrayList<>();

    /** A rough list of the existing paths, only so that most steps are valid. */
    private final TreeMap<String, Kind> paths = new TreeMap<>();

    private NeighbourScenarioGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    static Setting generate(long seed) {
        return new NeighbourScenarioGenerator(seed).generateSetting(seed);
    }

    private Setting generateSetting(long seed) {
        boolean hasPackage = chance(10);
        var area = hasPackage ? "/etc/team" : pick("/home/neighbour", "/home/neighbour", "/srv/shared", "/data");
        var vault = pick("/root/vault", "/etc/vault", "/srv/vault");
        addArea(area);
        addPrivateTree(SITE, "0755");
        addPrivateTree(vault, pick("0700", "0755"));

        var steps = new ArrayList<Step>();
        for (int count = random.nextInt(1, hasPackage ? 3 : 4); count > 0; count--) {
            steps.add(generateFileStep(chance(85) ? area : SITE));
        }
        if (chance(15)) {
            steps.add(random.nextInt(steps.size() + 1), generateAccountStep(area));
        }
        boolean isInstalled = hasPackage && chance(50);
        if (hasPackage) {
            var name = ARCHIVES + pick("app_2_all.deb", "app_2_all.deb", "broken_1_all.deb");
            steps.add(
                    random.nextInt(steps.size() + 1),
                    isInstalled && chance(25)
                            ? Step.of("package", "name", "app").with("state", "absent")
                            : Step.of("package", "name", name));
        }
        // The area /data is the top of a file system, where a run keeps the files that it has replaced.
        var setUp = (area.equals("/data") ? "chown neighbour: /data\n" : "")
                + (isInstalled ? "dpkg -i " + ARCHIVES + "app_1_all.deb\n" : "");
        return new Setting(new Scenario(seed, tree, steps), setUp, area, vault);
    }

    private void addArea(String area) {
        switch (area) {
            case "/data" -> paths.put(area, Kind.DIRECTORY);
            case "/srv/shared" -> add(Kind.DIRECTORY, area, "", pick("0777", "1777"), 0);
            default -> add(Kind.DIRECTORY, area, "", "0755", NEIGHBOUR);
        }
        for (var name : DIRECTORIES) {
            add(Kind.DIRECTORY, area + name, "", pick("0755", "0700"), chance(85) ? NEIGHBOUR : 0);
        }
        for (var name : FILES) {
            int choice = random.nextInt(100);
            if (choice < 55) {
                add(Kind.FILE, area + name, "initial " + name + "\n", pick("0644", "0600"), NEIGHBOUR);
            } else if (choice < 75) {
                add(Kind.FILE, area + name, "initial " + name + "\n", pick("0644", "4755", "4755"), 0);
            } else if (choice < 85) {
                addSecret(area + name);
            }
        }
        // The neighbour cannot read these paths of root, but can give them the name of another path.
        addSecret(area + "/conf/key");
        add(Kind.DIRECTORY, area + "/locked", "", "0700", 0);
        addSecret(area + "/locked/a");
        add(Kind.LINK, area + "/current", "conf", "", 0);
    }

    private void addPrivateTree(String top, String mode) {
        add(Kind.DIRECTORY, top, "", mode, 0);
        DIRECTORIES.forEach(name -> add(Kind.DIRECTORY, top + name, "", mode, 0));
        for (var name : FILES) {
            if (chance(85)) {
                addSecret(top + name);
            }
        }
    }

    private void addSecret(String path) {
        add(Kind.FILE, path, "secret-" + tree.size() + ".\n", "0600", 0);
    }

    private void add(Kind kind, String path, String data, String mode, int owner) {
        tree.add(new InitialPath(kind, path, data, mode, owner, owner, Optional.empty()));
        paths.put(path, kind);
    }

    private Step generateFileStep(String top) {
        var directory = pickExisting(top, DIRECTORIES).orElse(top);
        var existing = pickExisting(top, FILES);
        boolean usesExisting = existing.isPresent() && chance(75);
        var otherFile = directory + pick("/a", "/b");
        var file = usesExisting ? existing.get() : otherFile;
        int choice = random.nextInt(100);
        if (choice < 20) {
            return addAttributes(Step.of("copy", "dest", write(file)).with("content", "copied " + choice + "\n"));
        } else if (choice < 34) {
            var edit =
                    chance(70) ? Step.of("lineinfile", "line", "a line") : Step.of("blockinfile", "block", "a block");
            var path = write(file);
            var step = addAttributes(edit.with("path", path).with("create", true));
            return switch (choice) {
                case 20 -> Step.of("ini-file", "path", path).with("option", "a").with("value", "b");
                case 21 ->
                    Step.of("pam-limits", "dest", path)
                            .with("domain", "member")
                            .with("limit_type", "soft")
                            .with("limit_item", "nofile")
                            .with("value", "10");
                case 22 ->
                    Step.of("authorized-key", "path", path)
                            .with("user", "member")
                            .with("key", "ssh-rsa AAAA")
                            .with("manage_dir", false);
                default -> step;
            };
        } else if (choice < 46 && existing.isPresent()) {
            return addOwner(file(existing.get(), "file"), 80).with("mode", pick("0644", "0600", "0640"));
        } else if (choice < 51) {
            return addAttributes(file(write(file), "touch"));
        } else if (choice < 63) {
            var step = file(directory, "directory").with("recurse", chance(70));
            return addOwner(chance(40) ? step.with("mode", pick("u=rwX,go=", "u=rwX,go=rX")) : step, 90);
        } else if (choice < 69) {
            return addOwner(file(directory + pick("/new", "/new/sub"), "directory"), 60);
        } else if (choice < 77) {
            var removed = chance(60) || directory.equals(top) ? file : directory;
            paths.keySet().removeIf(path -> Scenario.isAtOrBelow(path, removed));
            return file(removed, "absent");
        } else if (choice < 81) {
            paths.remove(file);
            return file(file, "link").with("src", "/etc/os-release").with("force", true);
        } else if (choice < 86 && existing.isPresent()) {
            return addAttributes(copyOnHost(existing.get(), directory + "/copy"));
        } else if (choice < 90) {
            return addOwner(copyOnHost(chance(60) ? "/root/tree/" : directory + "/", top + pick("/copy", "")), 50);
        }
        return addOwner(Step.of("unarchive", "src", "/root/release.tar"), 50)
                .with("dest", chance(60) ? top : directory)
                .with("remote_src", true);
    }

    private Step generateAccountStep(String area) {
        return pick(
                Step.of("user", "name", "app"),
                Step.of("user", "name", "app").with("home", area + "/conf/sub/home"),
                Step.of("user", "name", "member").with("comment", "Changed").with("groups", List.of("staff")),
                Step.of("user", "name", "neighbour").with("group", "staff"),
                Step.of("user", "name", "leaver").with("state", "absent"),
                Step.of("group", "name", "app"),
                Step.of("group", "name", "unused").with("state", "absent"));
    }

    private static Step file(String path, String state) {
        return Step.of("file", "path", path).with("state", state);
    }

    private static Step copyOnHost(String source, String destination) {
        return Step.of("copy", "src", source).with("dest", destination).with("remote_src", true);
    }

    /** Records that a file exists, and returns its path, which may lead through a link of root. */
    private String write(String file) {
        paths.put(file, Kind.FILE);
        return !file.startsWith(SITE) && chance(15) ? file.replace("/conf/", "/current/") : file;
    }

    private Step addAttributes(Step step) {
        return addOwner(chance(35) ? step.with("mode", pick("0644", "0600")) : step, 45);
    }

    private Step addOwner(Step step, int percent) {
        return chance(percent) ? step.with("owner", pick("neighbour", "root", "member")) : step;
    }

    private Optional<String> pickExisting(String top, List<String> names) {
        var found = names.stream().map(top::concat).filter(paths::containsKey).toList();
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(random.nextInt(found.size())));
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
