package dev.runbook.cli.differential;

import dev.runbook.cli.differential.Scenario.InitialPath;
import dev.runbook.cli.differential.Scenario.Kind;
import dev.runbook.cli.differential.Scenario.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates scenarios that download an archive and extract it over an existing tree. Real tar and zip create the archives.
 * The documented differences from Ansible are avoided: links to directories, and attributes for the destination itself.
 */
final class ArchiveScenarioGenerator {
    private static final List<String> DIRECTORIES = List.of("", "/bin", "/bin/sub dir", "/.git");
    private static final List<String> FILES = List.of("/a", "/-b c", "/[x]*");

    /**
     * A scenario and its archive. The bytes of the archive depend on the time and on the versions of the tools, so
     * the recorded input and result of Ansible have placeholders for the archive's content and checksum.
     *
     * @param recipe the script that has created the archive
     * @param url the URL of the directory of the archive
     */
    record ArchiveScenario(Scenario scenario, Path archive, String recipe, String url) {
        private static final String CONTENT = "the archive";

        String describe() {
            return (Ansible.describe(scenario) + recipe)
                    .replace(url, "URL")
                    .replace(archive.resolveSibling("").toString(), "DIR")
                    .replaceAll("(sha\\d+):\\p{XDigit}{40,}", "$1:CHECKSUM");
        }

        Ansible.Result hideArchive(Ansible.Result result) throws IOException {
            return replaceContent(result, Site.readContent(archive), CONTENT);
        }

        Ansible.Result insertArchive(Ansible.Result result) throws IOException {
            return replaceContent(result, CONTENT, Site.readContent(archive));
        }

        private static Ansible.Result replaceContent(Ansible.Result result, String old, String replacement) {
            var paths = new TreeMap<String, Map<String, String>>();
            result.tree().paths().forEach((path, properties) -> {
                var changed = new TreeMap<>(properties);
                changed.replace(Tree.CONTENT, old, replacement);
                paths.put(path, changed);
            });
            return new Ansible.Result(result.failure(), new Tree(paths), result.fetched());
        }
    }

    private final SplittableRandom random;
    private final Path directory;

    private ArchiveScenarioGenerator(long seed, Path directory) {
        this.random = new SplittableRandom(seed);
        this.directory = directory;
    }

    /** Generates a scenario, whose archive is created below the directory that the URL serves. */
    static ArchiveScenario generate(long seed, Path served, String url) throws IOException {
        return new ArchiveScenarioGenerator(seed, Files.createDirectory(served.resolve("seed" + seed)))
                .generate(seed, url + "/seed" + seed);
    }

    private ArchiveScenario generate(long seed, String url) throws IOException {
        var format = pick(List.of("tar", "tar.gz", "tar.bz2", "tar.xz", "tar.zst", "zip", "zip"));
        boolean isZip = format.equals("zip");
        boolean strips = !isZip && random.nextInt(3) == 0;
        var archive = directory.resolve("release." + format);
        var members = generateTree(directory + "/app");
        // Ansible skips a zip archive whose files all look unchanged, so one file is always new.
        members.add(createPath(Kind.FILE, directory + "/app/new", "new"));
        if (random.nextBoolean()) {
            members.add(createPath(Kind.HARD_LINK, directory + "/app/alias", directory + "/app/new"));
        }
        var recipe = new Scenario(seed, members, List.of()).toSetupScript() + "cd " + directory + "\n"
                + (isZip ? "zip -qry " : "tar -caf ") + archive + " app";
        Site.run("sh", "-ec", recipe);

        var root = pick(List.of(Scenario.DISK, Scenario.MEMORY));
        var tree = strips || random.nextInt(4) > 0 ? generateTree(root + "/app") : new ArrayList<InitialPath>();
        var steps = new ArrayList<Step>();
        var extract = Step.of("unarchive", "src", archive.toString())
                .with("dest", strips ? root + "/app" : root)
                .with("remote_src", random.nextBoolean());
        if (random.nextBoolean()) {
            var cache = pick(List.of(Scenario.DISK, Scenario.MEMORY));
            var file = cache + "/" + archive.getFileName();
            if (random.nextBoolean()) {
                tree.add(createPath(Kind.FILE, file, "outdated"));
            }
            var algorithm = pick(List.of("sha1", "sha256", "sha512"));
            var digest = Site.run(
                            "sh",
                            "-ec",
                            "cd %s; %ssum release.* | tee sums | cut -d' ' -f1".formatted(directory, algorithm))
                    .strip();
            steps.add(addAttributes(Step.of("get-url", "url", url + "/" + archive.getFileName())
                    .with("dest", pick(List.of(cache, file)))
                    .with("checksum", algorithm + ":" + pick(List.of(digest, url + "/sums")))));
            extract = extract.with("src", file).with("remote_src", true);
        }
        extract = strips ? extract.with("extra_opts", List.of("--strip-components=1")) : addAttributes(extract);
        steps.add(
                switch (random.nextInt(8)) {
                    case 0 -> extract.with("exclude", List.of(pick(List.of("app/bin/*", "*/a"))));
                    case 1 -> extract.with("creates", root + "/app/bin");
                    case 2 ->
                        extract.with(
                                "include",
                                members.getLast().kind() == Kind.HARD_LINK
                                        ? List.of("app/new", "app/alias")
                                        : List.of("app/new"));
                    default -> extract;
                });
        return new ArchiveScenario(new Scenario(seed, tree, steps), archive, recipe, url);
    }

    private List<InitialPath> generateTree(String top) {
        var paths = new ArrayList<InitialPath>();
        for (var name : DIRECTORIES.subList(0, 1 + random.nextInt(DIRECTORIES.size()))) {
            paths.add(createPath(Kind.DIRECTORY, top + name, ""));
            for (var file : FILES) {
                int choice = random.nextInt(8);
                if (choice < 4) {
                    paths.add(createPath(Kind.FILE, top + name + file, pick(List.of("", "one", "two"))));
                } else if (choice == 4) {
                    paths.add(createPath(
                            Kind.LINK, top + name + file, "../".repeat(name.split("/", -1).length - 1) + "new"));
                }
            }
        }
        return paths;
    }

    private InitialPath createPath(Kind kind, String path, String data) {
        var modes = kind == Kind.DIRECTORY
                ? List.of("0755", "0750", "0555", "1777")
                : List.of("0644", "0644", "0600", "0777", "4755");
        return new InitialPath(
                kind, path, data, pick(modes), pick(List.of(0, 0, 1234)), pick(List.of(0, 0, 4321)), Optional.empty());
    }

    private Step addAttributes(Step plain) {
        var step = plain;
        if (random.nextInt(3) == 0) {
            step = step.with("mode", pick(List.of("0750", "u=rwX,go=rX", "go-w")));
        }
        for (var name : List.of("owner", "group")) {
            if (random.nextInt(3) == 0) {
                step = step.with(name, pick(List.of("root", "daemon")));
            }
        }
        return step;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
