package dev.runbook.etcd.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SystemdUnitTest {
    /** Debian's etcd unit with a drop-in, as printed by {@code systemctl cat}. */
    private static final String DEBIAN = """
        # /lib/systemd/system/etcd.service
        [Unit]
        Description=etcd - highly-available key value store
        ExecStart=not here

        [Service]
        Environment=DAEMON_ARGS=
        Environment=ETCD_NAME=%H
        Environment=ETCD_DATA_DIR=/var/lib/etcd/default
        EnvironmentFile=-/etc/default/%p
        Type=notify
        User=etcd
        ExecStart=/usr/bin/etcd $DAEMON_ARGS

        # /etc/systemd/system/etcd.service.d/env.conf
        [Service]
        Environment="ETCD_NAME=my node"
        """;

    /** Debian's etcd unit as printed by {@code systemctl show} in systemd 252. */
    private static final String SHOW = """
        ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }
        Environment=DAEMON_ARGS= "ETCD_NAME=my node" ETCD_DATA_DIR=/var/lib/etcd/default
        EnvironmentFiles=/etc/default/etcd (ignore_errors=yes)
        """;

    @Test
    void parsesUnitFile() throws Exception {
        SystemdUnit unit = SystemdUnitParser.parse(DEBIAN);

        assertThat(unit.environment())
                .containsEntry("ETCD_NAME", "my node")
                .containsEntry("ETCD_DATA_DIR", "/var/lib/etcd/default");
        assertThat(unit.environmentFiles())
                .containsExactly(new SystemdUnit.EnvironmentFileReference("/etc/default/%p", true));
        assertThat(unit.resolveFlags(Map.of("DAEMON_ARGS", "--name \"a b\" --pre-vote")))
                .isEqualTo(Map.of("name", "a b", "pre-vote", "true"));
    }

    @Test
    void parsesSystemctlShowOutput() throws Exception {
        SystemdUnit unit = SystemdUnit.parseSystemctlShowOutput(SHOW);

        assertThat(unit.environment()).containsEntry("ETCD_NAME", "my node").containsEntry("DAEMON_ARGS", "");
        assertThat(unit.environmentFiles())
                .containsExactly(new SystemdUnit.EnvironmentFileReference("/etc/default/etcd", true));
        assertThat(unit.renderDropIn("data-dir", "/new", unit.environment()))
                .isEqualTo("[Service]\nExecStart=\nExecStart=/usr/bin/etcd $DAEMON_ARGS --data-dir=/new\n");
    }

    /** Uses a unit similar to the one that Kubespray installs. */
    @Test
    void changesOnlyOneArgumentInSystemdDropIn() throws Exception {
        SystemdUnit unit = SystemdUnitParser.parse("""
            [Service]
            EnvironmentFile=/etc/etcd.env
            ExecStart=/usr/bin/ignored
            ExecStart=
            ExecStart=-/usr/local/bin/etcd --name "%H" \\
              # a comment in between
              --data-dir /var/lib/etcd --listen-client-urls=${URLS}
            """);

        assertThat(unit.resolveFlags(Map.of("URLS", "https://a:2379")))
                .containsEntry("data-dir", "/var/lib/etcd")
                .containsEntry("listen-client-urls", "https://a:2379");
        assertThat(unit.renderDropIn("data-dir", "/with blank%", Map.of()))
                .isEqualTo("[Service]\nExecStart=\nExecStart=-/usr/local/bin/etcd --name \"%H\" "
                        + "\"--data-dir=/with blank%%\" --listen-client-urls=${URLS}\n");
    }

    @Test
    void rejectsEditOfFlagThatIsSetByVariable() throws Exception {
        SystemdUnit unit = SystemdUnitParser.parse(DEBIAN);

        assertThatExceptionOfType(MemberConfigException.class)
                .isThrownBy(() -> unit.renderDropIn("name", "b", Map.of("DAEMON_ARGS", "--name=a")))
                .withMessageContaining("is set by a variable");
        assertThatExceptionOfType(MemberConfigException.class).isThrownBy(() -> SystemdUnitParser.parse("[Service]\n"));
        assertThatExceptionOfType(MemberConfigException.class)
                .isThrownBy(() -> SystemdUnit.parseSystemctlShowOutput("ExecStart=\n"));
    }

    /** The properties and the arguments were recorded from systemd 252 and 257, which agree. */
    @Test
    void expandsCommandAsSystemdDoes() throws Exception {
        var unit = SystemdUnit.parseSystemctlShowOutput("""
            ExecStart={ path=/usr/bin/printf ; argv[]=/usr/bin/printf --cert=${CERT} $CERT --raw=$CERT $ARGS $OPEN $ODD ${P} ${Q} ${R} ${S} $$X ; ignore_errors=no ; pid=0 }
            Environment="P=\\$HOME and \\`x\\`" Q=a%%b "R=tab\\there" "S=it\\"s"
            EnvironmentFiles=/etc/my dir/e1 (ignore_errors=no)
            """);
        var file = """
            CERT="/etc/my pki/a.crt"
            ARGS=--a="x y" --b='p q' --c=a\\\\ b --d=\\\\n --e=50%%
            OPEN='--u="v w'
            ODD='--k=a\\qb "--l=c\\"d" --m=\\'
            """;

        assertThat(String.join("|", unit.expandCommand(unit.readEnvironment(Map.of("/etc/my dir/e1", file)))))
                .isEqualTo(
                        "/usr/bin/printf|--cert=/etc/my pki/a.crt|/etc/my|pki/a.crt|--raw=$CERT|--a=x y|--b=p q|--c=a b|--d=n|--e=50%%"
                                + "|--u=v w|--k=aqb|--l=c\"d|--m=|$HOME and `x`|a%%b|tab\there|it\"s|$X");
    }
}
