package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.ModuleArguments;

/** Supplies the paths that a module finds for itself. A step must know its paths before its facts are gathered. */
record ComputedPaths(TaskScope scope, ModuleArguments arguments) {
    void add(String module) {
        if (module.equals("tempfile")) {
            addTemporaryPath();
        } else if (module.equals("authorized_key")) {
            addKeyFile();
        }
    }

    /** The name derives from the random token of the run, so that a resumed run computes the same name. */
    private void addTemporaryPath() {
        int number = 1;
        while (!arguments.flags().add("tempfile " + number)) {
            number++;
        }
        var hash = Sha256.hashText(scope.expansion.run.token() + " " + scope.state.name() + " " + number);
        var name = arguments.takeText("prefix", "ansible.") + hash.substring(0, 12) + arguments.takeText("suffix", "");
        if (name.contains("/")) {
            throw new IllegalArgumentException("`prefix` and `suffix` must not contain a slash");
        }
        var variable = TaskEvaluator.readEnvironment(scope).getOrDefault("TMPDIR", SecretText.of("/tmp"));
        var directory = arguments.takeText("path", variable.findPlainText().orElse("/tmp"));
        arguments.put("path", directory.replaceFirst("/+$", "") + "/" + name);
    }

    private void addKeyFile() {
        var user = arguments.takeText("user");
        var account = scope.expansion.reads.getAccount(new TaskUser(scope).findHost(), user);
        arguments.put("user", user).put("group", account.group());
        arguments.values().putIfAbsent("path", account.home() + "/.ssh/authorized_keys");
    }
}
