package dev.runbook.ansible.files;

import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.JinjaValue;
import java.util.LinkedHashMap;
import java.util.Map;

/** Turns the credentials of {@code uri} and {@code get_url} into a header, which curl does not pass on to another server. */
final class BasicAuthentication {
    /** The authentication parameters of {@code uri} and {@code get_url}, with their differences from Ansible. */
    static final ModuleReference REFERENCE = ModuleReference.EMPTY
            .refuses("use_netrc use_gssapi", SharedNotes.REFUSED_USE_NETRC)
            .warnsIf(
                    Tasks.has("url_username", ".+")
                            .or(Tasks.has("username", ".+"))
                            .or(Tasks.has("user", ".+"))
                            .and(Tasks.enables("force_basic_auth").negate()),
                    "force_basic_auth",
                    "the first request already has the credentials, and only Basic authentication is supported",
                    "set `force_basic_auth: true` if the server uses Basic authentication");

    private BasicAuthentication() {}

    static void addHeader(ModuleContext context) {
        var arguments = context.arguments()
                .alias("url_username", "username", "user")
                .alias("url_password", "password")
                .ignore("force_basic_auth");
        var user = arguments.take("url_username").orElse("");
        var password = arguments.take("url_password").orElse("");
        if (user.equals("")) {
            return;
        }
        var value = context.evaluate(
                "'Basic ' ~ ((user ~ ':' ~ password) | b64encode)", Map.of("user", user, "password", password));
        putHeader(
                arguments,
                "Authorization",
                value instanceof String text
                        ? new JinjaValue.Secret(context.protectCredential(text), () -> text)
                        : value);
    }

    /** Adds a header, unless the task has one with that name. */
    static void putHeader(ModuleArguments arguments, String name, Object value) {
        if (arguments.values().getOrDefault("headers", Map.of()) instanceof Map<?, ?> given
                && given.keySet().stream().noneMatch(key -> name.equalsIgnoreCase(key.toString()))) {
            var headers = new LinkedHashMap<Object, Object>(given);
            headers.put(name, value);
            arguments.put("headers", headers);
        }
    }
}
