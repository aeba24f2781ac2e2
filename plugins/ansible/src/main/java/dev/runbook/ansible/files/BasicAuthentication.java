package dev.runbook.ansible.files;

import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.JinjaValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Passes the credentials of {@code uri} and {@code get_url} to curl, which does not pass them on to another server. */
final class BasicAuthentication {
    /** The authentication parameters that {@code uri} and {@code get_url} refuse. */
    static final ModuleReference REFERENCE =
            ModuleReference.EMPTY.refuses("use_netrc use_gssapi", SharedNotes.REFUSED_USE_NETRC);

    /** With two methods, curl sends the credentials of a URL only after the server has asked for one of those methods. */
    private static final List<String> CHALLENGE_OPTIONS = List.of("--basic", "--digest");

    private BasicAuthentication() {}

    /** Moves the credentials into a header with {@code force_basic_auth}, and otherwise into the URL. */
    static void moveCredentials(ModuleContext context) {
        var arguments =
                context.arguments().alias("url_username", "username", "user").alias("url_password", "password");
        boolean isForced = arguments.takeFlag("force_basic_auth", false);
        var url = arguments.values().getOrDefault("url", "");
        var user = arguments.take("url_username").orElse("");
        var login =
                Map.of("user", user, "password", arguments.take("url_password").orElse(""));
        if (user.equals("") || (url instanceof String text && !text.strip().startsWith("http"))) {
            return;
        }
        if (isForced) {
            putHeader(
                    arguments,
                    "Authorization",
                    toSecret("'Basic ' ~ ((user ~ ':' ~ password) | b64encode)", login, context));
            return;
        }
        var encoded = toSecret(
                "((user | string | urlencode) ~ ':' ~ (password | string | urlencode)) | replace('/', '%2F')",
                login, context);
        arguments.put(
                "url",
                context.evaluate(
                        "(url | regex_replace('(?s)://.*', '://')) ~ login ~ '@' ~ (url | regex_replace('^.*?://([^/?#]*@)?', ''))",
                        Map.of("url", url, "login", encoded)));
    }

    private static Object toSecret(String expression, Map<String, Object> variables, ModuleContext context) {
        var value = context.evaluate(expression, variables);
        return value instanceof String text
                ? new JinjaValue.Secret(context.protectCredential(text), () -> text)
                : value;
    }

    /** Returns the options that curl needs for the credentials of the task. */
    static List<String> listCurlOptions(ModuleContext context) {
        boolean hasUser = Stream.of("url_username", "username", "user").anyMatch(context.givenArguments()::containsKey);
        return hasUser && !Tasks.enables("force_basic_auth").test(context) ? CHALLENGE_OPTIONS : List.of();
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
