package dev.runbook.engine.interpreter.modules;

import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.stage.HostReads;
import dev.runbook.engine.interpreter.variables.ConnectionVariables;
import dev.runbook.engine.interpreter.variables.EvaluatedKeywords;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.TaskUser;
import dev.runbook.engine.jinja.Values;
import java.util.List;
import java.util.Optional;

/** Refuses the keywords and variables with which a task asks for another connection than the run has. */
record ConnectionCheck(TaskScope scope, HostReads reads) {
    /** The keywords whose effect a run cannot reproduce. */
    private static final List<String> REFUSED_KEYWORDS =
            List.of("become_exe", "become_flags", "remote_user", "port", "connection");

    void check() {
        var user = new TaskUser(scope);
        for (var name : scope.listOwnSettings()) {
            if (name.matches("ansible_(become|sudo)_pass(word)?")
                    && reads.getUsers(user.findHost()).getLast().equals("root")) {
                // Root becomes any user without a password.
                continue;
            }
            if (name.equals("ansible_user") && user.isLocal()) {
                // A local connection does not log in.
                continue;
            }
            if (!ConnectionVariables.includes(name)
                    || (!user.findHost().vars().containsKey(name) && TaskScope.isEmpty(scope.lookUp(name)))) {
                // An empty value leaves the default in place.
                continue;
            }
            var current = switch (name) {
                case "ansible_connection" -> Optional.of(user.isLocal() ? "local" : "ssh");
                case "ansible_become_method" -> Optional.of("sudo");

                default -> user.findHost().variableText(name);
            };
            if (name.contains("pass")) {
                current = Optional.empty();
            }
            if (current.filter(text -> text.equals(Values.toText(scope.lookUp(name))))
                    .isEmpty()) {
                throw Refusals.unsupported(
                        "setting " + name + " in a playbook or a role", "move the variable to the inventory");
            }
        }
        REFUSED_KEYWORDS.forEach(keyword -> scope.findKeyword(keyword)
                .filter(value -> !TaskScope.isEmpty(value))
                .map(Values::toText)
                .filter(value -> !(keyword.equals("connection")
                                && (EvaluatedKeywords.hasOwnConnection(user.findHost())
                                        || value.matches(user.isLocal() ? "local" : "ssh|smart")))
                        && !(keyword.equals("remote_user") && isLoginUser(value)))
                .ifPresent(value -> {
                    throw Refusals.unsupported(
                                    "`" + keyword + ": " + value + "`",
                                    "remove the keyword. Set the connection, its user and its port in the inventory")
                            .at(scope.task()
                                    .findInherited(keyword)
                                    .orElseThrow()
                                    .position());
                }));
    }

    private boolean isLoginUser(String name) {
        var host = scope.host().host();
        return host.vars().containsKey("ansible_user")
                || reads.getUsers(host).getLast().equals(name);
    }
}
