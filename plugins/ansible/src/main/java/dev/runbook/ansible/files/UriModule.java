package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.GetUrlStep;
import dev.runbook.system.UriStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The module {@code uri}. */
public final class UriModule extends AbstractModule<UriStep.Parameters> {

    /** A command that cannot be started has the error number as its status. These are ENOENT and EACCES. */
    private static final Set<Long> NOT_STARTED = Set.of(2L, 13L);

    public UriModule() {
        super("uri", ModuleTrait.SENDS_REQUEST);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withSharedName(
                ModuleSyntax.SharedName.withModuleArguments("return_content", "body_format"));
    }

    @Override
    public Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        var given = context.givenArguments();
        boolean downloads = given.containsKey("dest")
                && Values.toText(given.getOrDefault("method", "GET")).equalsIgnoreCase("GET");
        return downloads ? Optional.of(new Download()) : Optional.empty();
    }

    @Override
    public UriStep.Parameters read(ModuleContext context) {
        var arguments = context.arguments();
        if ("json".equals(arguments.values().get("body_format"))) {
            Conversions.encodeAsJson(context, "body");
        } else if (arguments.values().containsKey("body")) {
            // This is the default of Python's HTTP client.
            BasicAuthentication.putHeader(arguments, "Content-Type", "application/x-www-form-urlencoded");
        }
        BasicAuthentication.moveCredentials(context);
        arguments
                .ignoreIf("body_format", "json", "raw")
                .ignore("return_content", "timeout")
                .values()
                .putIfAbsent("status_code", 200L);
        var method = arguments.takeText("method", "GET").toUpperCase(Locale.ROOT);
        var redirects = arguments.take("follow_redirects").orElse("safe").toString();
        arguments
                .put("method", method)
                .put(
                        "follow_redirects",
                        redirects.matches("all|urllib2|yes|true")
                                || (redirects.equals("safe") && method.matches("GET|HEAD")));
        return context.bind(UriStep.Parameters.class);
    }

    @Override
    public ModuleCall call(UriStep.Parameters parameters, ModuleContext context) {
        var user = context.host().findOtherUser();
        if (user.isPresent()
                && !context.keywords().environment().keySet().stream()
                        .allMatch(name -> name.matches("(?i)\\w+_proxy"))) {
            throw context.unsupported(
                    "`environment` on a request of " + user.get() + " in a run that has root's privileges",
                    "remove the variables that do not select a proxy, or run curl with `command`");
        }
        var seconds = String.valueOf(context.givenArguments().get("timeout"))
                .replaceFirst("(?s)^(?:([1-9]\\d{0,5})|.*)$", "$1");
        var timeout = context.keywords()
                .timeout()
                .orElse(Duration.ofSeconds(seconds.isEmpty() ? 30 : 30 + 2 * Long.parseLong(seconds)));
        var options = new ArrayList<>(BasicAuthentication.listCurlOptions(context));
        if (!seconds.isEmpty()) {
            // As in Ansible, the argument limits the time without progress.
            options.addAll(List.of("--connect-timeout", seconds, "--speed-limit", "1", "--speed-time", seconds));
        }
        var action = UriStep.createRequest(parameters, timeout, options);
        boolean returnsContent = Tasks.enables("return_content").test(context);
        return new ModuleCall.Command(action, ModuleCall.Purpose.REQUEST, response -> {
                    if (NOT_STARTED.contains((long) response.code())) {
                        Tasks.requireCurl(context);
                    }
                    var fields = describeResponse(response);
                    if (!returnsContent) {
                        fields.remove("content");
                        fields.put(LazyMap.UNAVAILABLE_KEYS, List.of("*", "!content"));
                    }
                    return fields;
                })
                .returningOnly("status", "content");
    }

    private static Map<String, Object> describeResponse(CommandResult response) {
        var fields = new HashMap<String, Object>();
        // A smaller number is the exit status of curl.
        fields.put("status", response.code() >= 100 ? response.code() : -1L);
        fields.put("content", response.stdout());

        var body = response.stdout().strip();
        if (body.startsWith("{") || body.startsWith("[")) {
            try {
                fields.put("json", Values.parseJson(body));
            } catch (JinjaException e) {
                // As in Ansible, a body that is not JSON leaves the field undefined.
                if (e.kind() != JinjaException.Kind.INVALID) {
                    throw e;
                }
            }
        }
        return fields;
    }

    @Override
    public StepReport reportTypedStep(Supplier<RawStepParameter> parameters) {
        return new StepReport() {
            @Override
            public Optional<Set<String>> listFields() {
                return Optional.empty();
            }

            @Override
            public Map<String, Object> describeCommand(CommandResult output) {
                return describeResponse(output);
            }
        };
    }

    @Override
    public ModuleReference reference() {
        return BasicAuthentication.REFERENCE
                .refuses("http_agent", SharedNotes.REFUSED_HTTP_AGENT)
                .refuses("ciphers decompress unredirected_headers", SharedNotes.REFUSED_CIPHERS)
                .limits("dest", "only for a GET request. The task then has the arguments and the result of `get_url`")
                .refuses(
                        "mode owner group seuser serole setype selevel attributes attr unsafe_writes force",
                        "without `dest`, a request writes no file")
                .refuses("src remote_src", "a request transfers no file. Put the content into `body`")
                .refuses("creates removes", "a request does not look at files. Use `stat` and `when`")
                .refuses(
                        "body_format",
                        "only `json` and `raw` are accepted, because a secret is inserted into the body after the form "
                                + "would have been encoded. Encode the body with a filter, and set Content-Type in `headers`")
                .returns("status json", ModuleReference.ALWAYS)
                .returns("content", "with `return_content`")
                .lacks("msg", SharedNotes.MISSING_MSG)
                .lacks("cookies cookies_string redirected url", "the headers of a response are not recorded")
                .lacks("path", "use `dest`")
                .lacks("elapsed", SharedNotes.MISSING_START);
    }

    /** A GET request with {@code dest}, which is the same as {@code get_url}. */
    private static final class Download extends AbstractModule<FileArguments<GetUrlStep.Parameters>> {
        private static final GetUrlModule GET_URL = new GetUrlModule();

        Download() {
            super("uri");
        }

        @Override
        public FileArguments<GetUrlStep.Parameters> read(ModuleContext context) {
            var arguments = context.arguments()
                    .ignore("method")
                    .ignoreIf("follow_redirects", "all", "safe", "urllib2", "yes", "true");
            for (var status : Conversions.takeList(arguments, "status_code")) {
                if (!status.strip().matches("200|30[1-478]")) {
                    throw context.unsupported(
                            "the status " + status + " for a request with `dest`",
                            "remove the status, and handle a failed download with `failed_when` or `rescue`");
                }
            }
            return GET_URL.read(context);
        }

        @Override
        public ModuleCall call(FileArguments<GetUrlStep.Parameters> arguments, ModuleContext context) {
            return GET_URL.call(arguments, context);
        }

        @Override
        public ModuleCall callInCheckMode(FileArguments<GetUrlStep.Parameters> arguments, ModuleContext context) {
            return ModuleCall.Skipped.NO_CHECK_MODE;
        }
    }
}
