package dev.runbook.steps.shared.rolling;

import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.EtcdTool;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.RestoreTool;
import dev.runbook.steps.shared.RunFolder;
import dev.runbook.steps.shared.ServerProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The release that a member runs next, and where a host has it before the member runs it.
 *
 * @param version such as {@code 3.5.30}
 * @param image of static pods, if it is not that of the present one with another tag
 * @param programs folder on this machine, for members under systemd
 */
public record NextRelease(EtcdVersion version, Optional<String> image, Optional<Path> programs) {
    /** Each that is there is sent; the server must be. */
    public static final List<String> PROGRAMS = List.of("etcd", "etcdctl", "etcdutl");

    /**
     * The release that a runbook names.
     *
     * @param version as written there
     */
    public static NextRelease of(String version, Optional<String> image, Optional<Path> programs) {
        var parsed = EtcdVersion.find(version)
                .filter(found -> found.toString().equals(version) && found.patch() >= 0)
                .orElseThrow(() ->
                        new IllegalArgumentException("version is a release of etcd such as 3.5.30, not " + version));
        return new NextRelease(parsed, image.filter(text -> !text.isBlank()), programs);
    }

    public EtcdRelease release() {
        return new EtcdRelease(version.minor(), version.patch());
    }

    /** The image that a static pod gets. kubeadm's tags are a version and the number of the image's build, as 3.5.30-0. */
    public String imageFor(String present) {
        return image.orElseGet(() -> {
            if (EtcdVersion.ofImage(present).equals(Optional.of(version))) {
                return present;
            }
            var name = present.replaceFirst("@.*$", "").replaceFirst(":[^:/]*$", "");
            return name + ":" + version + "-0";
        });
    }

    /** Returns whether the host's member runs this version, and is configured with this version and image. */
    public boolean isActiveOn(HostFacts host) {
        return ServerProgram.isOnVersion(host, version)
                && host.member()
                        .flatMap(MemberFacts::image)
                        .filter(present -> image.isPresent() && !image.get().equals(present))
                        .isEmpty();
    }

    /** The folder of the programs that a unit starts; empty for a pod, and where it is not known. */
    public static Optional<String> folder(HostFacts host) {
        return ServerProgram.ofUnit(host).map(RunFolder::parent);
    }

    /** Where programs wait beside those that they replace. */
    public static String staging(String run, String folder) {
        return folder + "/.runbook-" + run;
    }

    /** Its tool that restores, as an earlier step has brought it to the host. */
    public Optional<RestoreTool> restoreTool(StepContext context, MemberFacts member) {
        var program = version.restoreProgram();
        return folder(context.facts())
                .map(folder -> staging(context.run().id(), folder) + "/" + program)
                .filter(context.state()::present)
                .map(path -> new RestoreTool(new EtcdTool.OnHost(program, path), version))
                .or(() -> RestoreTool.find(context.facts(), member.image().map(this::imageFor), version));
    }
}
