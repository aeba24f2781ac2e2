package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.AuthorizedKeyStep;
import java.util.Optional;

/** The module {@code authorized_key}. */
public final class AuthorizedKeyModule extends StepModule<AuthorizedKeyStep.Parameters> {
    public AuthorizedKeyModule() {
        super(new AuthorizedKeyStep(), "authorized_key");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        Conversions.resolvePaths(context, "path");
        // A step must know its path before its facts are gathered.
        var user = arguments.ignore("follow", "validate_certs").takeText("user");
        var account = context.host().getAccount(user);
        arguments.put("user", user).put("group", account.group());
        arguments.values().putIfAbsent("path", account.home() + "/.ssh/authorized_keys");
    }

    private static boolean wouldReplaceLink(ModuleContext context) {
        var given = context.givenArguments();
        var home = context.host().getAccount(String.valueOf(given.get("user"))).home();
        var path =
                context.host().resolvePath(String.valueOf(given.getOrDefault("path", home + "/.ssh/authorized_keys")));
        return !Conversions.isSet(given, "follow") && Tasks.testHost(context, "readlink -- \"$1\"", path);
    }

    @Override
    protected Optional<String> findDestination(AuthorizedKeyStep.Parameters parameters) {
        return Optional.of(parameters.path());
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .limits("key validate_certs", "a URL is refused. Read it with `uri` first")
                .refusesIf(
                        AuthorizedKeyModule::wouldReplaceLink,
                        "follow",
                        SharedNotes.DIFFERENT_FOLLOW,
                        "set `follow: true`, or remove the link first");
    }
}
