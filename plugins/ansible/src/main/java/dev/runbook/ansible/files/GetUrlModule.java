package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.system.GetUrlStep;
import java.util.Map;
import java.util.Optional;

/** The module {@code get_url}. */
public final class GetUrlModule extends AbstractModule<FileArguments<GetUrlStep.Parameters>> {
    private static final GetUrlStep STEP = new GetUrlStep();

    public GetUrlModule() {
        super("get_url");
    }

    @Override
    public FileArguments<GetUrlStep.Parameters> read(ModuleContext context) {
        FileArguments.dropIneffective(context.arguments())
                .ignore("timeout", "backup", "tmp_dest")
                .ignoreIf("use_proxy", "true", "yes");
        BasicAuthentication.moveCredentials(context);
        Conversions.resolvePaths(context, "dest");
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<GetUrlStep.Parameters> arguments, ModuleContext context) {
        var url = context.givenArguments().getOrDefault("url", "");
        var name = url instanceof String text
                ? Optional.of(TransferReport.toFileName(text.replaceFirst("[?#].*", "")))
                : Optional.<String>empty();
        var report = new TransferReport(context, arguments.request(), name, "checksum_src") {
            @Override
            void describe(Map<String, String> after, Map<String, Object> fields) {
                fields.put("checksum_src", fields.getOrDefault("checksum", JinjaValue.None.NONE));
            }
        };
        return arguments.toStep(
                new GetUrlStep(BasicAuthentication.listCurlOptions(context)),
                report.downloading("url").with("url", url));
    }

    @Override
    public ModuleCall callInCheckMode(FileArguments<GetUrlStep.Parameters> arguments, ModuleContext context) {
        // The step finds out only on the host whether it changes anything.
        throw context.unsupportedCheckMode();
    }

    @Override
    public ModuleReference reference() {
        return BasicAuthentication.REFERENCE
                .refuses("attributes attr", SharedNotes.REFUSED_ATTRIBUTES)
                .refuses("http_agent", SharedNotes.REFUSED_HTTP_AGENT)
                .refuses("ciphers decompress unredirected_headers", SharedNotes.REFUSED_CIPHERS)
                .refuses(
                        "client_cert client_key",
                        "a download authenticates only through its URL and `headers`. Run curl with `command`")
                .refuses("use_proxy", "curl takes its proxy from the environment. Set no_proxy in `environment`")
                .differsHarmlessly("unsafe_writes", SharedNotes.DIFFERENT_UNSAFE_WRITES, SharedNotes.FAILS_INSTEAD)
                .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
                .differsHarmlessly(
                        "timeout",
                        "has no effect. A download ends after 30 s without a connection or 60 s without progress",
                        SharedNotes.FAILS_INSTEAD)
                .differsHarmlessly(
                        "tmp_dest",
                        "has no effect, because the download goes to the run's directory",
                        SharedNotes.NOT_ON_HOST)
                .differsHarmlessly(
                        "checksum",
                        "a list of checksums is read without the credentials and the headers",
                        SharedNotes.FAILS_INSTEAD)
                .returns("dest", ModuleReference.ALWAYS)
                .returns("uid gid owner group mode size state", ModuleReference.ON_DEMAND)
                .returns("url", ModuleReference.ALWAYS)
                .returns("checksum_src md5sum backup_file", ModuleReference.ON_DEMAND)
                .lacks("src", SharedNotes.MISSING_SRC)
                .lacks("msg", SharedNotes.MISSING_MSG)
                .lacks("checksum_dest status_code secontext", "the download does not record it")
                .lacks("elapsed", SharedNotes.MISSING_START);
    }
}
