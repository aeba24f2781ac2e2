package dev.runbook.etcd.doctor.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BootFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the real script in a mount namespace. A script replaces systemctl, and reports that only the kubelet runs. */
@Tag("root")
@Tag("slow")
class BootCollectorTest {
    private static final String SETUP = """
        awk=$(realpath "$(command -v awk)")
        for each in /etc /run /var/lib /var/spool /usr/lib/systemd/system; do mount -t tmpfs none $each; done
        etc=/etc/systemd/system lib=/usr/lib/systemd/system
        put() { mkdir -p "${1%/*}"; echo "$2" >>"$1"; }
        link() { mkdir -p "${1%/*}"; ln -s "${2:-/unit}" "$1"; }
        show() { put "/run/show/$1" "$2"; }
        enable() { link "$etc/multi-user.target.wants/$1"; }
        swap() { put /run/swap ''; put /etc/fstab "/run/swap none swap ${1:-sw} 0 0"; }
        mount_data() {
            mkdir /var/lib/etcd; mount --bind -r /usr/share /var/lib/etcd
            show multi-user.target 100; show var-lib-etcd.mount "ActiveEnterTimestampMonotonic=$1"
        }
        link /etc/alternatives/awk "$awk"
        """;
    private static final String SYSTEMCTL = """
        for unit; do :; done
        case $1 in
            is-active) [ "$unit" = kubelet.service ] ;;
            show) [ ! -e "/run/show/$unit" ] || cat "/run/show/$unit" ;;
        esac
        """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true                                                                           | true
        link /run/systemd/system/multi-user.target.wants/kubelet.service               | true
        show kubelet.service WantedBy=multi-user.target                                | true
        show kubelet.service WantedBy=a.service; show a.service WantedBy=kubelet.service | true
        enable kubelet.service                                                         | false
        show kubelet.service RequiredBy=a.service; enable a.service                    | false
        show kubelet.service UpheldBy=a.service; enable a.service                      | false
        link $lib/multi-user.target.upholds/kubelet.service                            | false
        link /run/systemd/generator.early/multi-user.target.wants/kubelet.service      | false
        put $lib/multi-user.target.d/a.conf Upholds=kubelet.service                    | false
        put $lib/multi-user.target.d/a.conf Upholds=other-kubelet.service              | true
        put $lib/multi-user.target.d/a.conf "#Wants=kubelet.service"                   | true
        put $lib/multi-user.target.d/a.conf After=kubelet.service                      | true
        """)
    void reportsUnitThatNothingStartsAtBoot(String setup, boolean isReported) throws Exception {
        assertThat(collect(setup))
                .isEqualTo(
                        isReported
                                ? List.of(new BootFault("cp1", BootFault.Type.UNIT_NOT_STARTED, "kubelet.service"))
                                : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        swap                                                                | SWAP_ENABLED     | /run/swap
        swap; put /etc/crontab "# @reboot root swapoff -a"                  | SWAP_ENABLED     | /run/swap
        mount_data 200                                                      | DISK_NOT_MOUNTED | /var/lib/etcd
        mount_data 200; put /etc/fstab "/dev/a /var/lib/etcd ext4 noauto"   | DISK_NOT_MOUNTED | /var/lib/etcd
        put /run/etcd a; link /etc/kubernetes/manifests/etcd.yaml /run/etcd | FILE_IN_MEMORY   | /run/etcd
        """)
    void reportsOtherFaults(String setup, BootFault.Type kind, String subject) throws Exception {
        assertThat(collect("enable kubelet.service; " + setup)).containsExactly(new BootFault("cp1", kind, subject));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        swap noauto
        swap; link $etc/swap.target /dev/null
        swap; link $etc/run-swap.swap /dev/null
        swap; put $etc/kubelet.service.d/a.conf "ExecStartPre=/sbin/swapoff -a"
        swap; put /var/spool/cron/crontabs/root "@reboot swapoff -a"
        mount_data 50
        mount_data 200; put /etc/fstab "/dev/a /var/lib/etcd ext4 defaults"
        """)
    void acceptsHostThatSurvivesReboot(String setup) throws Exception {
        assertThat(collect("enable kubelet.service; " + setup)).isEmpty();
    }

    private List<ServiceObservation> collect(String setup) throws Exception {
        writeScript("systemctl", SYSTEMCTL);
        var enter =
                writeScript("enter", SETUP + setup + "\nwhile [ \"$1\" != -- ]; do shift; done; shift; exec \"$@\"");
        var become = new HostConnectionConfig.PrivilegeEscalation.SudoEscalation(
                "root", Optional.empty(), List.of("unshare", "--mount", "sh", "-e", enter));
        var settings = ShellSettings.forDirectory("/var/lib/runbook", directory.toString());
        try (var node = new RemoteShellNode("cp1", "root", become, LocalTransport::new, settings)) {
            return new BootCollector(SampleFacts.stacked().of("cp1")).collect(node);
        }
    }

    private String writeScript(String name, String body) throws IOException {
        return Files.setPosixFilePermissions(
                        Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n"),
                        PosixFilePermissions.fromString("rwx------"))
                .toString();
    }
}
