package dev.runbook.node.shell.script;

import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.action.EtcdDataAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/** The calls that run etcdctl or etcdutl, on the node itself or in the etcd image. */
final class EtcdScript {
    private static final String SAVER = "etcdctl";

    private EtcdScript() {}

    static List<String> render(EtcdDataAction action, String container) {
        return switch (action) {
            case EtcdDataAction.RestoreData restore -> restore(restore, container);
            case EtcdDataAction.RemoveRestored(var dataDir, var walDir) ->
                Stream.concat(Stream.of("rb_remove_restored", dataDir), walDir.stream())
                        .toList();
            case EtcdDataAction.SaveSnapshot save -> save(save, container);
            case EtcdDataAction.ChangeKeys change -> change(change, container);
        };
    }

    private static List<String> restore(EtcdDataAction.RestoreData restore, String container) {
        var dataDir = ScriptArguments.path(restore.dataDir());
        var walDir = restore.walDir().map(ScriptArguments::path);
        var folders = new LinkedHashSet<String>();
        folders.add(ScriptArguments.parent(restore.snapshot()));
        folders.add(ScriptArguments.parent(dataDir));
        walDir.ifPresent(wal -> folders.add(ScriptArguments.parent(wal)));

        var words = new ArrayList<>(List.of(
                "rb_restore_data",
                ScriptArguments.path(restore.snapshot()),
                dataDir,
                walDir.orElse(""),
                restore.member().token(),
                restore.attributes().mode(),
                ScriptArguments.owner(restore.attributes()),
                inImage(restore.tool()) ? container : "",
                ScriptArguments.seconds(restore.deadline())));
        words.addAll(program(restore.tool(), container, folders, false));
        words.addAll(restore.arguments(dataDir + ".part"));
        return words;
    }

    private static List<String> save(EtcdDataAction.SaveSnapshot save, String container) {
        var path = ScriptArguments.path(save.path());
        var folders = new LinkedHashSet<String>();
        folders.add(ScriptArguments.parent(path));
        save.access().tls().ifPresent(tls -> folders.addAll(folders(tls)));
        var words = new ArrayList<>(List.of(
                "rb_save_snapshot",
                path,
                inImage(save.tool()) ? container : "",
                ScriptArguments.seconds(save.deadline())));
        words.addAll(program(saver(save.tool()), container, folders, true));
        words.add("--endpoints=" + save.access().url());
        save.access().tls().ifPresent(tls -> words.addAll(certificates(tls)));
        words.addAll(List.of("snapshot", "save", path + ".part"));
        return words;
    }

    /** A transaction is its comparisons, its requests and those for a failure, each ended by an empty line. */
    private static List<String> change(EtcdDataAction.ChangeKeys change, String container) {
        var requests = new StringBuilder("\n");
        change.written().forEach((key, value) -> requests.append("put " + quoted(key) + " " + quoted(value) + "\n"));
        change.removed().forEach(key -> requests.append("del " + quoted(key) + "\n"));
        var words = new ArrayList<>(
                List.of("rb_change_keys", inImage(change.etcdctl()) ? container : "", requests + "\n\n"));
        var tls = change.access().tls();
        var program = new ArrayList<>(program(
                change.etcdctl(), container, tls.map(EtcdScript::folders).orElseGet(LinkedHashSet::new), true));
        if (change.etcdctl() instanceof EtcdTool.ByClient) {
            program.add(2, "-i");
        }
        words.addAll(program);
        words.add("--endpoints=" + change.access().url());
        tls.ifPresent(files -> words.addAll(certificates(files)));
        return words;
    }

    /** As Go reads a string. */
    private static String quoted(String text) {
        var quoted = new StringBuilder("\"");
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            quoted.append(
                    each < ' ' || each == '"' || each == '\\' ? "\\x%02x".formatted(each) : Character.toString(each));
        }
        return quoted + "\"";
    }

    static SequencedSet<String> folders(EtcdAccess.TlsFiles tls) {
        var folders = new LinkedHashSet<String>();
        tls.authority().ifPresent(file -> folders.add(ScriptArguments.parent(file)));
        tls.identity().ifPresent(identity -> {
            folders.add(ScriptArguments.parent(identity.certificate()));
            folders.add(ScriptArguments.parent(identity.key()));
        });
        return folders;
    }

    static List<String> certificates(EtcdAccess.TlsFiles tls) {
        var words = new ArrayList<String>();
        // Without an authority the member made its certificate itself (--auto-tls), and nothing vouches for it.
        words.add(tls.authority().map(path -> "--cacert=" + path).orElse("--insecure-skip-tls-verify"));
        tls.identity().ifPresent(identity -> {
            words.add("--cert=" + identity.certificate());
            words.add("--key=" + identity.key());
        });
        return words;
    }

    static boolean inImage(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.OnHost _ -> false;
            case EtcdTool.InImage _, EtcdTool.ByClient _ -> true;
            case EtcdTool.Gentle gentle -> inImage(gentle.tool());
        };
    }

    private static EtcdTool saver(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.Plain plain -> saver(plain);
            case EtcdTool.Gentle(var plain, var memory) -> new EtcdTool.Gentle(saver(plain), memory);
        };
    }

    /** Saving is etcdctl's alone; it lies beside etcdutl wherever that is. */
    private static EtcdTool.Plain saver(EtcdTool.Plain tool) {
        return switch (tool) {
            case EtcdTool.OnHost(var program, var path) ->
                new EtcdTool.OnHost(
                        SAVER, path.endsWith("/" + program) ? ScriptArguments.parent(path) + "/" + SAVER : path);
            case EtcdTool.InImage(var program, var image) -> new EtcdTool.InImage(SAVER, image);
            case EtcdTool.ByClient(var program, var image, var client) -> new EtcdTool.ByClient(SAVER, image, client);
        };
    }

    /** Up to the program's own arguments. Folders have the same paths inside a container as outside. */
    static List<String> program(EtcdTool tool, String container, SequencedSet<String> folders, boolean hostNetwork) {
        return switch (tool) {
            case EtcdTool.OnHost(var program, var path) -> List.of(path.isEmpty() ? program : path);
            case EtcdTool.InImage image -> inContainer(image, container, folders, hostNetwork, List.of());
            case EtcdTool.ByClient image -> byClient(image, container, folders, hostNetwork, List.of());
            case EtcdTool.Gentle(EtcdTool.ByClient image, long memory) ->
                byClient(
                        image,
                        container,
                        folders,
                        hostNetwork,
                        List.of("--cpu-shares", "10", "--memory", Long.toString(memory)));
            case EtcdTool.Gentle(EtcdTool.InImage image, long memory) ->
                inContainer(
                        image,
                        container,
                        folders,
                        hostNetwork,
                        List.of("--cpu-shares", "10", "--memory-limit", Long.toString(memory)));
            case EtcdTool.Gentle gentle -> {
                // The last of the usual class: one that is served only when a disk is idle may hold locks that others
                // need.
                var words = new ArrayList<>(List.of("nice", "-n", "19", "ionice", "-c", "2", "-n", "7"));
                words.addAll(program(gentle.tool(), container, folders, hostNetwork));
                yield words;
            }
        };
    }

    private static List<String> inContainer(
            EtcdTool.InImage tool,
            String container,
            SequencedSet<String> folders,
            boolean hostNetwork,
            List<String> limits) {
        var words = new ArrayList<>(List.of("ctr", "-n", "k8s.io", "run", "--rm", "--env", "ETCDCTL_API=3"));
        words.addAll(limits);
        if (hostNetwork) {
            words.add("--net-host");
        }
        for (var folder : folders) {
            if (folder.contains(",")) {
                throw new IllegalArgumentException("ctr mounts no folder with a comma in its name: " + folder);
            }
            // Not what is mounted below: under /var/lib that is every container's file system.
            words.addAll(List.of("--mount", "type=bind,src=" + folder + ",dst=" + folder + ",options=bind:rw"));
        }
        // By its bare name: images keep it in /usr/local/bin or in /usr/bin, and both are in their PATH.
        words.addAll(List.of(tool.image(), container, tool.program()));
        return words;
    }

    private static List<String> byClient(
            EtcdTool.ByClient tool,
            String container,
            SequencedSet<String> folders,
            boolean hostNetwork,
            List<String> limits) {
        // Never pulled: the member runs from the image, so it is there, and a registry may not be.
        var words = new ArrayList<>(List.of(tool.client(), "run", "--rm", "--pull=never", "--name", container));
        words.addAll(List.of("--env", "ETCDCTL_API=3", "--security-opt", "label=disable"));
        words.addAll(limits);
        words.addAll(List.of("--network", hostNetwork ? "host" : "none"));
        for (var folder : folders) {
            if (folder.contains(":")) {
                throw new IllegalArgumentException(
                        tool.client() + " mounts no folder with a colon in its name: " + folder);
            }
            words.addAll(List.of("--volume", folder + ":" + folder));
        }
        words.addAll(List.of("--entrypoint", tool.program(), tool.image()));
        return words;
    }
}
