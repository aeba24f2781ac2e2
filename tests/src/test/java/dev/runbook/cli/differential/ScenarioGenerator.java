package dev.runbook.cli.differential;

import static dev.runbook.engine.transport.shell.script.ShellQuoter.quote;

import dev.runbook.cli.differential.Scenario.InitialPath;
import dev.runbook.cli.differential.Scenario.Kind;
import dev.runbook.cli.differential.Scenario.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Generates a random scenario. The generator keeps a rough list of the existing paths, only so that most steps are
 * valid and act on the results of earlier steps. That list plays no part in the expected result.
 */
final class ScenarioGenerator {
    /** The files on the controller that {@code src} can name, with their content. */
    static final Map<String, String> SOURCES = Map.of(
            "one",
            "one\n",
            "two",
            "two\n  lines\n",
            "empty",
            "",
            "windows",
            "one\r\ntwo\r\n",
            "tree/top",
            "top\n",
            "tree/sub/.leaf",
            "leaf\n");

    private static final List<String> NAMES = List.of("a", "b", "c", "one", "conf.d", ".hidden", "x y", "it's", "-n*");
    private static final List<String> CONTENTS = List.of("one\n", "two\n  lines\n", "", "no line break", "caf\u00e9\n");
    private static final List<String> FILE_MODES =
            List.of("0644", "0600", "0640", "0755", "0444", "0664", "4755", "2755", "6750", "0000");
    private static final List<String> DIRECTORY_MODES = List.of("0755", "0700", "0750", "2775", "1777", "2770", "0555");
    private static final List<String> SYMBOLIC_MODES =
            List.of("u=rw,g=r,o=", "a+X", "go-rwx", "+x", "g=u", "u+s,g+w", "u=rwX,go=rX");
    private static final List<Integer> IDS = List.of(0, 0, 1, 65534, 4242);
    private static final List<String> FILE_EXTRAS = List.of(
            "setfacl -m u:1234:rw",
            "setfacl -m g:77:r,m::r",
            "setfattr -n user.origin -v test",
            "/usr/sbin/setcap cap_net_bind_service=ep");
    private static final List<String> DIRECTORY_EXTRAS =
            List.of("setfacl -m u:1234:rx", "setfacl -m d:g:77:rwx", "setfattr -n user.origin -v test");

    private final SplittableRandom random;

    /** Whether the scenario uses only what a simulated host has. */
    private final boolean simple;

    private final TreeMap<String, Kind> paths = new TreeMap<>();
    private final Map<String, String> linkTargets = new HashMap<>();

    /** The paths that steps have named, including removed paths. */
    private final List<String> used = new ArrayList<>();

    private ScenarioGenerator(long seed) {
        random = new SplittableRandom(seed);
        simple = chance(30);
    }

    static Scenario generate(long seed) {
        var generator = new ScenarioGenerator(seed);
        var tree = new ArrayList<InitialPath>();
        for (int count = generator.random.nextInt(4, 11); count > 0; count--) {
            tree.add(generator.generateInitialPath());
        }
        var steps = new ArrayList<Step>();
        for (int count = generator.random.nextInt(3, 7); count > 0; count--) {
            if (generator.chance(10)) {
                steps.addAll(generator.generateTreeCopies(steps.size()));
            } else {
                steps.add(generator.generateStep(steps.size()));
            }
        }
        return new Scenario(seed, tree, steps);
    }

    private InitialPath generateInitialPath() {
        var path = pickNewName(pickRealDirectory());
        var sameFileSystem = list(Kind.FILE).stream()
                .filter(file -> file.startsWith(Scenario.DISK) == path.startsWith(Scenario.DISK))
                .toList();
        int choice = random.nextInt(100);
        if (choice < 30) {
            paths.put(path, Kind.DIRECTORY);
            return createInitialPath(Kind.DIRECTORY, path, "", DIRECTORY_MODES, DIRECTORY_EXTRAS);
        }
        if (choice < 50) {
            var target = pickLinkTarget(path);
            return new InitialPath(Kind.LINK, path, target, "", 0, 0, Optional.empty());
        }
        paths.put(path, Kind.FILE);
        return choice < 62 && !simple && !sameFileSystem.isEmpty()
                ? new InitialPath(Kind.HARD_LINK, path, pick(sameFileSystem), "", 0, 0, Optional.empty())
                : createInitialPath(Kind.FILE, path, pick(CONTENTS), FILE_MODES, FILE_EXTRAS);
    }

    private InitialPath createInitialPath(
            Kind kind, String path, String data, List<String> modes, List<String> extras) {
        var extra = !simple && chance(40) ? Optional.of(pick(extras)) : Optional.<String>empty();
        return new InitialPath(kind, path, data, pick(modes), pick(IDS), pick(IDS), extra);
    }

    private Step generateStep(int number) {
        if (chance(20)) {
            return generateEdit();
        }
        int choice = random.nextInt(simple ? 80 : 100);
        if (choice < 28) {
            return generateWrite();
        } else if (choice < 42) {
            var path = chance(40) ? pickExisting(Kind.DIRECTORY) : pickNew() + (chance(40) ? "/" + pick(NAMES) : "");
            for (var parent = path; !paths.containsKey(parent) && !isRoot(parent); parent = parentOf(parent)) {
                paths.put(parent, Kind.DIRECTORY);
            }
            var directory = file(path, "directory");
            return addAttributes(
                    paths.get(path) == Kind.DIRECTORY && chance(40) ? directory.with("recurse", true) : directory,
                    DIRECTORY_MODES);
        } else if (choice < 52) {
            var path = pickExisting(Kind.FILE);
            return paths.containsKey(path) || chance(10)
                    ? addAttributes(file(path, "file"), FILE_MODES)
                    : generateWrite();
        } else if (choice < 59) {
            var path = chance(50) ? pickExisting(pick(List.of(Kind.FILE, Kind.DIRECTORY))) : pickNew();
            paths.putIfAbsent(path, Kind.FILE);
            return addAttributes(file(path, "touch"), FILE_MODES);
        } else if (choice < 61) {
            var path = pickExisting(Kind.FILE);
            return file(path, "link").with("src", pickLinkTarget(path)).with("force", true);
        } else if (choice < 68) {
            var path = chance(35) && !list(Kind.LINK).isEmpty() ? pick(list(Kind.LINK)) : pickNew();
            var link = file(path, "link").with("src", pickLinkTarget(path));
            return chance(20) ? addAttributes(link, FILE_MODES) : link;
        } else if (choice < 80) {
            return file(forget(pickExisting(pick(List.of(Kind.FILE, Kind.DIRECTORY, Kind.LINK)))), "absent");
        } else if (choice < 83 && !list(Kind.FILE).isEmpty()) {
            return Step.of("fetch", "src", pickExisting(Kind.FILE)).with("dest", "fetched/" + number);
        }
        return generateCommand(number);
    }

    private Step generateEdit() {
        var step = pick(List.of(
                Step.of("lineinfile", "line", "one"),
                Step.of("lineinfile", "line", "set").with("regexp", "^(two|made)"),
                Step.of("lineinfile", "line", "first").with("insertbefore", "BOF"),
                Step.of("lineinfile", "search_string", "line").with("state", "absent"),
                Step.of("blockinfile", "block", pick(CONTENTS)),
                Step.of("blockinfile", "block", "inner").with("insertafter", "^two")));
        boolean creates = list(Kind.FILE).isEmpty() || chance(25);
        var path = use(creates ? pickNew() : pickExisting(Kind.FILE));
        if (creates && !step.parameters().containsKey("state")) {
            paths.put(path, Kind.FILE);
        }
        return addAttributes(addValidator(step.with("path", path).with("create", creates)), FILE_MODES);
    }

    /** Uploads a directory, and may then copy it within the host, or set the attributes of everything in it. */
    private List<Step> generateTreeCopies(int number) {
        var first = pick(List.of(Scenario.DISK, Scenario.MEMORY)) + "/uploaded" + number;
        var second = pick(List.of(Scenario.DISK, Scenario.MEMORY)) + "/copied" + number;
        var source = pick(List.of("tree", "tree/"));
        var upload = addAttributes(Step.of("copy", "src", source).with("dest", first), List.of("0640", "0755"));
        paths.put(first, Kind.DIRECTORY);
        if (source.endsWith("/")) {
            paths.put(use(first + "/top"), Kind.FILE);
        }
        return List.of(
                chance(40) ? upload.with("directory_mode", "0750") : upload,
                chance(60)
                        ? Step.of("copy", "src", first + pick(List.of("", "/")))
                                .with("dest", second)
                                .with("remote_src", true)
                        : addAttributes(file(first, "directory").with("recurse", true), DIRECTORY_MODES));
    }

    private Step addValidator(Step step) {
        return chance(20) ? step.with("validate", "test -f %s") : step;
    }

    private Step generateWrite() {
        var source = pick(SOURCES.keySet().stream()
                .filter(name -> !name.contains("/"))
                .sorted()
                .toList());
        var step = pick(List.of(
                Step.of("copy", "content", pick(CONTENTS)),
                Step.of("copy", "content", pick(CONTENTS)),
                Step.of("copy", "src", source),
                Step.of("template", "src", source)));
        if (chance(20) && !list(Kind.FILE).isEmpty()) {
            step = Step.of("copy", "src", pick(list(Kind.FILE))).with("remote_src", true);
        }
        if (step.type().equals("copy") && step.parameters().containsKey("src") && chance(20)) {
            step = step.with("mode", "preserve");
        }
        step = addValidator(chance(12) ? step.with("force", false) : step);
        String destination;
        if (step.parameters().containsKey("src") && chance(15)) {
            destination = chance(70) ? pickExisting(Kind.DIRECTORY) + pick(List.of("", "/")) : pickNew() + "/";
        } else {
            destination = use(chance(55) ? pickExisting(Kind.FILE) : pickNew());
            paths.put(destination, Kind.FILE);
        }
        return addAttributes(step.with("dest", destination), FILE_MODES);
    }

    /** Returns a command that creates or removes a path, with an undo that is exact and tolerates nothing left over. */
    private Step generateCommand(int number) {
        var marker = Scenario.DISK + ".command-" + number;
        String change;
        String undo;
        if (chance(60)) {
            var path = use(pickNew());
            boolean directory = chance(50);
            paths.put(path, directory ? Kind.DIRECTORY : Kind.FILE);
            change =
                    "p=%s; if [ -e \"$p\" ] || [ -L \"$p\" ]; then exit; fi; : >%s; %s \"$p\"; chown %d:%d \"$p\"; chmod 0%s \"$p\""
                            .formatted(
                                    quote(path),
                                    marker,
                                    directory ? "mkdir" : "echo made >",
                                    pick(IDS),
                                    pick(IDS),
                                    pick(directory ? DIRECTORY_MODES : FILE_MODES));
            undo = "p=%s; if [ -e %s ] && [ -e \"$p\" ]; then rm -d \"$p\"; fi; rm -f %2$s"
                    .formatted(quote(path), marker);
        } else {
            var path = quote(use(forget(pickExisting(pick(List.of(Kind.FILE, Kind.DIRECTORY))))));
            change = "p=%s; if [ -e \"$p\" ]; then mv -T \"$p\" \"$p.%d\"; fi".formatted(path, number);
            undo = "p=%s; if [ -e \"$p.%d\" ] || [ -L \"$p.%2$d\" ]; then mv -T \"$p.%2$d\" \"$p\"; fi"
                    .formatted(path, number);
        }
        // The fixed PATH keeps injected faults out of the commands.
        return Step.of("command", "argv", List.of("sh", "-ec", "PATH=/usr/bin:/bin; " + change))
                .with("undo", List.of("sh", "-ec", "PATH=/usr/bin:/bin; " + undo));
    }

    private Step file(String path, String state) {
        return Step.of("file", "path", use(path)).with("state", state);
    }

    private Step addAttributes(Step step, List<String> modes) {
        var result = chance(45) ? step.with("mode", pick(chance(30) ? SYMBOLIC_MODES : modes)) : step;
        result = chance(25) ? result.with("owner", pickAccount()) : result;
        return chance(25) ? result.with("group", pickAccount()) : result;
    }

    private Object pickAccount() {
        if (chance(65)) {
            return pick(IDS);
        }
        return simple ? "root" : Scenario.ACCOUNT;
    }

    /** Picks an absolute or a relative target, which may not exist, and records the link. */
    private String pickLinkTarget(String link) {
        var others = paths.keySet().stream().filter(path -> !path.equals(link)).toList();
        var target = others.isEmpty() || chance(8) ? parentOf(link) + "/missing" : pick(others);
        paths.put(link, Kind.LINK);
        linkTargets.put(link, target);
        var directory = parentOf(link);
        boolean relative = chance(50)
                && !target.equals(directory)
                && target.startsWith(Scenario.DISK) == link.startsWith(Scenario.DISK)
                && !linkTargets.keySet().stream().anyMatch(other -> Scenario.isAtOrBelow(directory, other));
        return relative ? Path.of(directory).relativize(Path.of(target)).toString() : target;
    }

    /** Picks a path of the given kind or a link to one, and occasionally any path. */
    private String pickExisting(Kind kind) {
        var candidates = new ArrayList<>(chance(3) ? paths.keySet() : list(kind));
        list(Kind.LINK).stream()
                .filter(link -> paths.get(linkTargets.getOrDefault(link, "")) == kind)
                .forEach(candidates::add);
        return candidates.isEmpty() ? pickNew() : preferUsed(candidates, () -> pick(candidates));
    }

    /** Picks a path that does not exist, in an existing directory or in a link to one. */
    private String pickNew() {
        var directories = new ArrayList<>(List.of(Scenario.DISK, Scenario.MEMORY));
        directories.addAll(list(Kind.DIRECTORY));
        list(Kind.LINK).stream()
                .filter(link -> paths.get(linkTargets.getOrDefault(link, "")) == Kind.DIRECTORY)
                .forEach(directories::add);
        var removed = used.stream()
                .filter(path -> !paths.containsKey(path) && directories.contains(parentOf(path)))
                .toList();
        return preferUsed(removed, () -> pickNewName(preferUsed(directories, () -> pick(directories))));
    }

    private String preferUsed(List<String> candidates, Supplier<String> otherwise) {
        var preferred = candidates.stream().filter(used::contains).toList();
        return !preferred.isEmpty() && chance(60) ? pick(preferred) : otherwise.get();
    }

    private String pickRealDirectory() {
        var directories = new ArrayList<>(List.of(Scenario.DISK, Scenario.MEMORY));
        directories.addAll(list(Kind.DIRECTORY));
        return pick(directories);
    }

    private String pickNewName(String directory) {
        var path = directory + "/" + pick(NAMES);
        return paths.containsKey(path) ? path + paths.size() : path;
    }

    private String use(String path) {
        used.add(path);
        return path;
    }

    private String forget(String removed) {
        paths.keySet().removeIf(path -> Scenario.isAtOrBelow(path, removed));
        return removed;
    }

    private List<String> list(Kind kind) {
        return paths.keySet().stream().filter(path -> paths.get(path) == kind).toList();
    }

    private static boolean isRoot(String path) {
        return path.equals(Scenario.DISK) || path.equals(Scenario.MEMORY);
    }

    private static String parentOf(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
