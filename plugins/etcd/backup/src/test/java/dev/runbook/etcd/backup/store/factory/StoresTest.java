package dev.runbook.etcd.backup.store.factory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoresTest {
    private final DefaultBackupStoreFactory stores = new DefaultBackupStoreFactory(
            location -> {
                throw new IllegalStateException("dialled " + location);
            },
            LocalEnvironment.INHERITED);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        backups/prod                                  | use /
        /                                             | other than /
        file://backups                                | use /
        stfp://host/backups                           | did you mean sftp?
        gs://bucket                                   | valid names: s3, sftp
        s3:///prod                                    | s3://BUCKET
        s3://bucket/prod?regoin=eu-west-1             | did you mean region?
        s3://bucket/prod?region                       | region=VALUE
        s3://bucket/prod?region=a&region=b            | only once
        s3://bucket/prod?path_style=yes               | path_style=true
        s3://bucket/prod?endpoint=minio:9000          | https://HOST:PORT
        s3://bucket/prod?sse=kms                      | aws:kms
        s3://bucket/prod?kms_key=1                    | add sse=aws:kms
        s3://minio:9000/bucket                        | ?endpoint=
        s3://KEY:SECRET@bucket/prod                   | environment
        sftp://me:SECRET@host/backups                 | SSH keys
        sftp://host                                   | /ABSOLUTE/PATH
        sftp://host:99999/backups                     | 65535
        sftp://host/my backups                        | %20
        """)
    void explainsInvalidUrlWithoutRevealingSecrets(String url, String hint) {
        var failure = catchThrowableOfType(BackupStoreException.class, () -> stores.open(url));
        assertThat(failure.kind()).isEqualTo(BackupStoreException.FailureKind.INVALID);
        assertThat(failure.hint()).contains(hint);
        assertThat(failure.getMessage() + failure.hint()).doesNotContain("SECRET");
    }

    @ParameterizedTest
    @CsvSource({
        "/backups/prod/, /backups/prod",
        "file:///backups/prod, /backups/prod",
        "s3://bucket/a%20b/?region=eu-west-1&sse=AES256, s3://bucket/a%20b",
        "s3://bucket?endpoint=http://localhost:9000, s3://bucket",
        "sftp://me@host:2222/backups/prod/, sftp://me@host:2222/backups/prod",
        "sftp://[::1]/backups, sftp://[::1]/backups"
    })
    void reportsNormalizedUrl(String url, String shown) throws BackupStoreException {
        try (var store = stores.open(url)) {
            assertThat(store.url()).isEqualTo(shown);
        }
    }

    /** A class loader that reloads this project's classes and records every class that they request. */
    private static final class RecordingClassLoader extends ClassLoader {
        private final List<String> requestedClasses = new ArrayList<>();

        RecordingClassLoader() {
            super(StoresTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            requestedClasses.add(name);
            if (!name.startsWith("dev.runbook.")) {
                return super.loadClass(name, resolve);
            }
            var known = findLoadedClass(name);
            return known != null ? known : define(name);
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                var bytes = Objects.requireNonNull(file).readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    /** A task that opens and lists a directory store in a separate class loader. */
    public static final class DirectoryListingTask implements Runnable {
        @Override
        public void run() {
            try (BackupStore store = new DefaultBackupStoreFactory(
                            location -> {
                                throw new IllegalStateException();
                            },
                            LocalEnvironment.INHERITED)
                    .open(System.getProperty("java.io.tmpdir"))) {
                store.list("none/");
            } catch (BackupStoreException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void loadsAwsSdkOnlyForS3() throws Exception {
        var recorder = new RecordingClassLoader();
        var listing = recorder.loadClass(DirectoryListingTask.class.getName());
        ((Runnable) listing.getDeclaredConstructor().newInstance()).run();
        assertThat(recorder.requestedClasses).contains("dev.runbook.etcd.backup.store.directory.FileSystemBackupStore");
        assertThat(recorder.requestedClasses).noneMatch(name -> name.startsWith("software.amazon"));
    }
}
