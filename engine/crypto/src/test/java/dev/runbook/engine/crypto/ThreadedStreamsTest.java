package dev.runbook.engine.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that streams with a background thread lose no data, propagate failures and leave no thread running. */
@Timeout(30)
class ThreadedStreamsTest {
    private static final byte[] BYTES = new byte[5_000_003];

    static {
        new Random(1).nextBytes(BYTES);
    }

    @Test
    void deliversEveryByteInOrder() throws IOException {
        var written = new ByteArrayOutputStream();
        try (var out = new ThreadedOutputStream("test", written);
                var in = new ThreadedInputStream("test", new ByteArrayInputStream(BYTES))) {
            out.write(in.read());
            in.transferTo(out);
        }
        assertThat(written.toByteArray()).isEqualTo(BYTES);
    }

    @Test
    void transfersEmptyStreamsWithoutError() throws IOException {
        var written = new ByteArrayOutputStream();
        new ThreadedOutputStream("test", written).close();
        assertThat(written.size()).isZero();
        try (var in = new ThreadedInputStream("test", InputStream.nullInputStream())) {
            assertThat(in.read()).isEqualTo(-1);
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    @Test
    void propagatesWriteFailureOnlyOnce() {
        var failure = new IOException("the disk is full");
        var full = new OutputStream() {
            @Override
            public void write(int single) throws IOException {
                throw failure;
            }
        };
        assertThatThrownBy(() -> {
                    try (var out = new ThreadedOutputStream("test", full)) {
                        out.write(BYTES);
                    }
                })
                .isSameAs(failure);
        assertThatThrownBy(() -> {
                    try (var out = new ThreadedOutputStream("test", full)) {
                        out.write(1);
                    }
                })
                .isSameAs(failure);
    }

    @Test
    void propagatesReadFailureAfterDeliveringEarlierData() throws IOException {
        var failure = new IOException("the connection is lost");
        var broken = new FilterInputStream(new ByteArrayInputStream(BYTES, 0, 700_000)) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int read = super.read(buffer, offset, length);
                if (read < 0) {
                    throw failure;
                }
                return read;
            }
        };
        try (var in = new ThreadedInputStream("test", broken)) {
            assertThat(in.readNBytes(200_000)).isEqualTo(Arrays.copyOf(BYTES, 200_000));
            assertThatThrownBy(in::readAllBytes).isSameAs(failure);
            assertThatThrownBy(in::read).isSameAs(failure);
        }
    }

    @Test
    void closesSourceWhenStreamIsClosedEarly() throws IOException {
        var closed = new AtomicBoolean();
        var source = new FilterInputStream(new ByteArrayInputStream(BYTES)) {
            @Override
            public void close() {
                closed.set(true);
            }
        };
        try (var in = new ThreadedInputStream("test", source)) {
            assertThat(in.read()).isEqualTo(BYTES[0] & 0xff);
        }
        assertThat(closed).isTrue();
    }
}
