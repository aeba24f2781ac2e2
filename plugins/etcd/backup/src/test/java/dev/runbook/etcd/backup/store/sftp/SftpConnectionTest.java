package dev.runbook.etcd.backup.store.sftp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.io.EOFException;
import java.util.concurrent.TimeoutException;
import net.schmizz.sshj.sftp.Response.StatusCode;
import net.schmizz.sshj.sftp.SFTPException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a lost connection is not reported as an unreadable object, which the audit would mark as damaged. */
class SftpConnectionTest {
    private static FailureKind classifyRead(SFTPException failure) {
        return SftpConnection.translateError("cannot read", failure)
                .toUnreadable()
                .kind();
    }

    @Test
    void reportsFailureWithoutAnswerAsUnreachableStore() {
        assertThat(classifyRead(new SFTPException(new EOFException()))).isEqualTo(FailureKind.UNREACHABLE);
        assertThat(classifyRead(new SFTPException(new TimeoutException()))).isEqualTo(FailureKind.UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({
        "FAILURE,           UNREADABLE",
        "PERMISSION_DENIED, UNREADABLE",
        "NO_SUCH_FILE,      MISSING",
        "NO_CONNECTION,     UNREACHABLE",
        "CONNECITON_LOST,   UNREACHABLE"
    })
    void classifiesAnswerOfServer(StatusCode code, FailureKind kind) {
        assertThat(classifyRead(new SFTPException(code, "message"))).isEqualTo(kind);
    }
}
