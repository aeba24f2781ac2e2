package dev.runbook.engine.interpreter.variables;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves a path on the host of a task, as Ansible does for an argument of the type {@code path}. */
public record HostPaths(TaskScope scope) {
    private static final Pattern VARIABLE = Pattern.compile("\\$([A-Za-z_]\\w*|\\{[A-Za-z_]\\w*})");
    private static final Pattern TILDE = Pattern.compile("^~(\\w[\\w.-]*)?(?=/|$)");

    /** Replaces environment variables and a leading tilde. A variable that is not set stays as it is. */
    public String expand(String path) {
        var expanded = VARIABLE.matcher(path)
                .replaceAll(match -> Matcher.quoteReplacement(
                        findVariable(match.group(1).replaceAll("[{}]", "")).orElse(match.group())));
        return TILDE.matcher(expanded)
                .replaceFirst(match -> Matcher.quoteReplacement(
                        match.group(1) == null ? findVariable("HOME").orElseThrow() : getCurrentHome(match.group(1))));
    }

    /** Expands a path and makes it absolute. Ansible starts in the home directory of the login, or locally next to the playbook. */
    public String resolve(String path) {
        var expanded = expand(path);
        if (expanded.isEmpty() || expanded.startsWith("/") || expanded.contains("://")) {
            return expanded;
        }
        var base = new TaskUser(scope).isLocal()
                ? scope.play().directory().toString()
                : getHome(listUsers().getLast());
        return base + "/" + expanded;
    }

    private List<String> listUsers() {
        return scope.sources.reads().getUsers(new TaskUser(scope).findHost());
    }

    private String getCurrentHome(String user) {
        return scope.sources.reads().getCurrentHome(new TaskUser(scope).findHost(), user);
    }

    private String getHome(String user) {
        return scope.sources.reads().getHome(new TaskUser(scope).findHost(), user);
    }

    private Optional<String> findVariable(String name) {
        var own = scope.keywords().environment().get(name);
        if (own != null) {
            return Optional.of(own.findPlainText()
                    .orElseThrow(() ->
                            new IllegalArgumentException("a path cannot use $" + name + ", which contains a secret")));
        }
        var user = new TaskUser(scope);
        var other = user.findOtherUser();
        if (name.equals("PWD")) {
            return Optional.of(resolve("."));
        }
        if (other.isPresent() && name.matches("HOME|USER|LOGNAME")) {
            return name.equals("HOME") ? other.map(this::getCurrentHome) : other;
        }
        return scope.sources.reads().findEnvironmentVariable(user.findHost(), name);
    }
}
