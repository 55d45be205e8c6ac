package dev.starling.internal.http.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a browser's connection holds and writes, without a network. */
class WebSocketConnectionTest {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private WebSocketConnection reading(byte[] input) {
        return reading(input, written);
    }

    private static WebSocketConnection reading(byte[] input, OutputStream output) {
        Socket socket = new Socket() {
            @Override
            public InputStream getInputStream() {
                return new ByteArrayInputStream(input);
            }

            @Override
            public OutputStream getOutputStream() {
                return output;
            }

            @Override
            public void shutdownOutput() {}
        };
        return new WebSocketConnection(socket, 64 << 20, new MemoryBudget(1 << 20, 1 << 30), null);
    }

    private record AtText(Runnable then) implements WebSocketConnection.Listener {
        @Override
        public void binary(byte[] message) {}

        @Override
        public void text(String message) {
            then.run();
        }
    }

    /** All frames that it writes, as hexadecimal text. */
    private String frames(WebSocketConnection connection) throws Exception {
        connection.dismiss(1000, "");
        while (connection.writeBatch()) {
            // Each call writes some of the frames.
        }
        return HexFormat.of().formatHex(written.toByteArray());
    }

    @Test
    void of_pings_that_wait_the_latest_alone_is_answered() throws Exception {
        try (WebSocketConnection connection =
                reading(HexFormat.of().parseHex("898000000000".repeat(9) + "89810000000007"))) {
            connection.read(new AtText(() -> {}), 1000);
            assertThat(frames(connection)).isEqualTo("8a0107" + "880203e8");
        }
    }

    @Test
    void a_ping_that_arrives_during_the_last_write_is_answered() throws Exception {
        BlockingQueue<String> writes = new LinkedBlockingQueue<>();
        Semaphore mayReturn = new Semaphore(0);
        OutputStream slow = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                writes.add(HexFormat.of().formatHex(bytes, from, from + length));
                mayReturn.acquireUninterruptibly();
            }
        };
        try (WebSocketConnection connection = reading(HexFormat.of().parseHex("89810000000007"), slow)) {
            connection.send("x");
            connection.start();
            assertThat(writes.poll(10, TimeUnit.SECONDS)).isEqualTo("810178");

            connection.read(new AtText(() -> {}), 60_000);
            mayReturn.release(3);

            assertThat(writes.poll(10, TimeUnit.SECONDS)).isEqualTo("8a0107");
            connection.dismiss(1000, "");
        }
    }

    @Test
    void a_text_or_close_reason_that_is_not_utf_8_closes_the_connection_with_1007() throws Exception {
        for (String frame : List.of("818100000000ff", "818100000000c3", "88830000000003e8ff")) {
            written.reset();
            List<String> delivered = new ArrayList<>();
            try (WebSocketConnection connection = reading(HexFormat.of().parseHex(frame))) {
                connection.read(new AtText(() -> delivered.add(frame)), 1000);
                assertThat(frames(connection)).as(frame).matches("88..03ef.*");
            }
            assertThat(delivered).isEmpty();
        }
    }

    @Test
    void a_character_may_be_split_between_fragments() throws Exception {
        List<String> delivered = new ArrayList<>();
        try (WebSocketConnection connection = reading(HexFormat.of().parseHex("018100000000c3" + "808100000000a9"))) {
            connection.read(new AtText(() -> delivered.add("text")), 1000);
            assertThat(frames(connection)).isEqualTo("880203e8");
        }
        assertThat(delivered).hasSize(1);
    }

    @Test
    void empty_messages_that_wait_count_too() throws Exception {
        try (WebSocketConnection connection = reading(new byte[0])) {
            for (int i = 0; i < 30_000; i++) {
                connection.send("");
            }
            assertThat(connection.isDropped()).isTrue();
        }
    }

    @Test
    void the_memory_of_a_long_message_is_given_back() throws Exception {
        int length = 32 << 20;
        byte[] text = HexFormat.of().parseHex("81810000000078");
        ByteBuffer input = ByteBuffer.allocate(length + 14 + 2 * text.length);
        input.put(text).putShort((short) 0x82ff).putLong(length).put(input.capacity() - text.length, text);
        List<Long> used = new ArrayList<>();
        try (WebSocketConnection connection = reading(input.array())) {
            connection.read(new AtText(() -> used.add(usedBytes())), 1000);
        }
        assertThat(used.get(1) - used.get(0)).isLessThan(length / 2);
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void who_reads_a_long_message_is_asked_on_the_way_whether_he_is_there() throws Exception {
        try (WebSocketConnection connection = reading(new byte[0])) {
            connection.send(new byte[(64 << 10) + 1]);
            assertThat(frames(connection).replace("7e8000" + "00".repeat(32 << 10), "-"))
                    .isEqualTo("02-" + "8900" + "00-" + "8900" + "800100" + "880203e8");
        }
    }
}
