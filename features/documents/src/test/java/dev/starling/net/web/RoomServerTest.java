package dev.starling.net.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserRoomsOptions;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.websocket.MemoryBudget;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The server for browsers, as the JDK's own client and bare sockets see it. */
@Timeout(60)
@Tag("system")
class RoomServerTest {
    private final World world = RealWorld.open();
    private final List<String> refused = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private Peer peer;
    private RoomServer roomServer;

    @BeforeEach
    void open() throws IOException {
        peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
        RoomServer.Settings settings = RoomServer.Settings.of("127.0.0.1", 0)
                .origins(Set.of("https://example.org"))
                .refused(refused::add);
        roomServer = RoomServer.open(
                BrowserRooms.on(peer, BrowserRoomsOptions::openRooms),
                settings,
                request -> new WebAnswer.Content(
                        request.path().equals("/") ? 200 : 404,
                        "text/plain",
                        request.path().getBytes(StandardCharsets.UTF_8)),
                RoomServer.defaultBacklog());
    }

    @AfterEach
    void close() {
        http.shutdownNow();
        roomServer.close();
        world.close();
    }

    /** What the client was told. */
    private static final class Client implements WebSocket.Listener {
        final LinkedBlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
        final LinkedBlockingQueue<String> texts = new LinkedBlockingQueue<>();
        final LinkedBlockingQueue<Integer> closed = new LinkedBlockingQueue<>();

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            messages.add(copy);
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            texts.add(data.toString());
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.add(code);
            return null;
        }
    }

    private WebSocket connect(String path, Client client, String... headers) {
        WebSocket.Builder builder = http.newWebSocketBuilder();
        for (int i = 0; i < headers.length; i += 2) {
            builder.header(headers[i], headers[i + 1]);
        }
        return builder.buildAsync(URI.create("ws://127.0.0.1:" + roomServer.port() + path), client)
                .join();
    }

    @Test
    void a_client_edits_the_document_of_the_rooms_name() throws InterruptedException {
        Client client = new Client();
        WebSocket socket = connect("/the%20plan?password=secret", client);
        assertThat(client.messages.poll(30, TimeUnit.SECONDS)).isEqualTo(new byte[] {0, 0, 1, 0});
        Document theirs = new Document(10);
        theirs.text("t").insert(0, "hello");
        byte[] update = SyncMessages.update(theirs.encodeState());
        ByteBuffer message =
                ByteBuffer.allocate(1 + update.length).put((byte) 0).put(update);
        // In two frames, as browsers send long ones.
        socket.sendBinary(message.slice(0, 5), false).join();
        socket.sendBinary(message.slice(5, message.capacity() - 5), true).join();
        try (OpenDocument document = Documents.on(peer).open("the plan", "secret")) {
            Eventually.holds(() -> document.withLock(open -> open.text("t").length()) > 0);
            String text = document.withLock(open -> open.text("t").toString());
            assertThat(text).isEqualTo("hello");
            document.edit(open -> open.text("t").insert(5, "!"));
            assertThat(client.messages.poll(30, TimeUnit.SECONDS)).startsWith(0, 2);
        }
    }

    /** Lets browsers wait while the first of their rooms opens, and returns the reasons with which some are refused. */
    private List<String> refusalsOfWaiting(List<String> names) throws InterruptedException {
        CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        OpenDocument document = Documents.on(peer).openPublic("all");
        List<String> reasons = new CopyOnWriteArrayList<>();
        Browser browser = new Browser() {
            @Override
            public void send(Bytes message) {}

            @Override
            public void send(String text) {}

            @Override
            public void disconnect(int code, String why) {
                reasons.add(why);
            }
        };
        try (BrowserRooms rooms = BrowserRooms.on(
                peer,
                options -> options.secretResolver(
                        (room, password) -> Optional.of(document).filter(any -> proceed.join())))) {
            List<Thread> threads = names.stream()
                    .map(name -> Thread.ofPlatform().start(() -> rooms.joinRoom(name, "", browser)))
                    .toList();
            Eventually.holds(() -> threads.stream()
                    .allMatch(thread -> !thread.isAlive() || thread.getState() == Thread.State.WAITING));
            proceed.complete(true);
            for (Thread thread : threads) {
                thread.join();
            }
            return List.copyOf(reasons);
        }
    }

    @Test
    void any_number_of_browsers_may_wait_for_one_new_room() throws InterruptedException {
        assertThat(refusalsOfWaiting(Collections.nCopies(50, "one"))).isEmpty();
    }

    @Test
    void only_32_new_rooms_may_wait_behind_the_one_that_opens() throws InterruptedException {
        assertThat(refusalsOfWaiting(
                        IntStream.range(0, 35).mapToObj(i -> "room " + i).toList()))
                .containsExactly("this peer is opening many rooms", "this peer is opening many rooms");
    }

    @Test
    void signalling_is_at_the_address_without_a_room() throws InterruptedException {
        Client client = new Client();
        WebSocket socket = connect("/", client);
        socket.sendText("{\"type\":\"ping\"}", true).join();
        assertThat(client.texts.poll(30, TimeUnit.SECONDS)).isEqualTo("{\"type\":\"pong\"}");
        socket.sendBinary(ByteBuffer.allocate(3), true).join();
        assertThat(client.closed.poll(30, TimeUnit.SECONDS)).isEqualTo(1003);
        assertThat(refused).hasSize(1);
    }

    @Test
    void pages_of_strangers_are_refused_and_that_is_said() {
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> connect("/plan", new Client(), "Origin", "https://elsewhere.example"))
                .withCauseInstanceOf(WebSocketHandshakeException.class);
        assertThat(refused)
                .containsExactly(
                        "a page of https://elsewhere.example tried to connect, but that origin is not allowed (Settings.origins)");
        connect("/plan", new Client(), "Origin", "https://example.org").abort();
        connect("/plan", new Client(), "Origin", "http://127.0.0.1:" + roomServer.port())
                .abort();
        assertThat(refused).hasSize(1);
    }

    @Test
    void requests_are_answered_one_by_one_and_strange_ones_refused() throws IOException {
        String host = "Host: 127.0.0.1:" + roomServer.port() + "\r\n";
        assertThat(ask("GET / HTTP/1.1\r\n" + host + "\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .endsWith("\r\n\r\n/");
        assertThat(ask("HEAD / HTTP/1.1\r\n" + host + "\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .endsWith("\r\n\r\n");
        assertThat(ask("POST / HTTP/1.1\r\n" + host + "\r\n")).startsWith("HTTP/1.1 405 ");
        assertThat(ask("GET / HTTP/1.1\r\nHost: elsewhere.example\r\n\r\n")).startsWith("HTTP/1.1 403 ");
        assertThat(ask("GET / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 403 ");
        assertThat(ask("GET / HTTP/1.1\r\n" + host + "Content-Length: 5\r\n\r\nhello"))
                .startsWith("HTTP/1.1 400 ");
        assertThat(ask("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET /" + "x".repeat(5000) + " HTTP/1.1\r\n" + host + "\r\n"))
                .startsWith("HTTP/1.1 414 ");
        assertThat(roomServer.refusals()).isEqualTo(5);
    }

    /** One who is let in, and reads nothing. */
    private Socket sleeper(String path) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", roomServer.port()));
        String request = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    /** An empty pong: whoever says nothing for ten seconds is given up for that. */
    private static void sayAlive(Socket sleeper) throws IOException {
        sleeper.getOutputStream().write(new byte[] {(byte) 0x8a, (byte) 0x80, 0, 0, 0, 0});
    }

    @Test
    void of_slow_browsers_that_hold_too_much_together_the_slowest_goes_first_and_who_reads_stays() throws Exception {
        roomServer.close();
        MemoryBudget backlog = new MemoryBudget(64 << 20, 20 << 20);
        BrowserRooms rooms = BrowserRooms.on(peer, BrowserRoomsOptions::openRooms);
        RoomServer.Settings settings = RoomServer.Settings.of("127.0.0.1", 0).refused(refused::add);
        roomServer = RoomServer.open(rooms, settings, request -> WebAnswer.error(404, ""), backlog);
        Client reader = new Client();
        connect("/busy", reader);
        try (OpenDocument busy = Documents.on(peer).open("busy", "busy");
                OpenDocument calm = Documents.on(peer).open("calm", "calm");
                Socket slowest = sleeper("/busy");
                Socket slow = sleeper("/calm")) {
            Eventually.holds(() -> rooms.browserCount() == 3);
            int written = 0;
            // What was held for the slowest is let go at once, a second before he is.
            for (long most = 0; backlog.bytes() > most - (8 << 20) && written < 100; written++) {
                most = Math.max(most, backlog.bytes());
                sayAlive(slowest);
                sayAlive(slow);
                busy.edit(open -> open.text("t").insert(0, "x".repeat(1 << 20)));
                calm.edit(open -> open.text("t").insert(0, "x".repeat(100 << 10)));
                // A message arrives in parts. After only the first, a starved reader could fall behind the slowest.
                Eventually.holds(() -> reader.messages.stream()
                                .mapToLong(message -> message.length)
                                .sum()
                        >= 1 << 20);
                reader.messages.clear();
                assertThat(backlog.bytes()).isLessThan(24 << 20);
            }
            Eventually.holds(() -> !refused.isEmpty());
            assertThat(refused).containsExactly("a browser in the room \"busy\" reads too slowly");
            Eventually.holds(() -> rooms.browserCount() == 2);
            assertThat(written).isBetween(18, 99);
            assertThat(slowest.isConnected() && slow.isConnected()).isTrue();
            assertThat(reader.closed).isEmpty();
        }
        Eventually.holds(() -> backlog.bytes() == 0);
    }

    private String ask(String request) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", roomServer.port())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void a_message_that_is_too_long_is_told_and_its_sender_does_not_come_again() throws InterruptedException {
        Client client = new Client();
        connect("/plan", client)
                .sendBinary(ByteBuffer.allocate((16 << 20) + 1), true)
                .join();
        assertThat(client.closed.poll(20, TimeUnit.SECONDS)).isEqualTo(4413);
        assertThat(refused).singleElement().asString().contains("plan", "a message has at most");
    }

    @Test
    void what_is_refused_while_the_connection_stays_is_told_too() throws InterruptedException {
        connect("/", new Client()).sendText("x".repeat(20_000), true).join();
        connect("/plan", new Client())
                .sendBinary(ByteBuffer.wrap(new byte[] {99}), true)
                .join();
        Eventually.holds(() -> refused.size() == 2);
        assertThat(refused)
                .containsExactlyInAnyOrder(
                        "a browser at the signalling: a message that is too long to forward",
                        "a browser in the room \"plan\": a malformed message");
    }

    @Test
    void the_first_subprotocol_that_is_offered_is_agreed_to() {
        WebSocket socket = http.newWebSocketBuilder()
                .subprotocols("yjs", "other")
                .buildAsync(URI.create("ws://127.0.0.1:" + roomServer.port() + "/plan"), new Client())
                .join();
        assertThat(socket.getSubprotocol()).isEqualTo("yjs");
    }

    @Test
    void a_door_tells_its_rooms_where_it_is() throws InterruptedException {
        Client client = new Client();
        connect("/plan", client)
                .sendBinary(ByteBuffer.wrap(new byte[] {65}), true)
                .join();
        Eventually.holds(() -> client.messages.stream()
                .anyMatch(message ->
                        new String(message, StandardCharsets.UTF_8).endsWith("http://127.0.0.1:" + roomServer.port())));
    }

    @Test
    void a_password_among_the_subprotocols_opens_the_same_room_as_one_in_the_query() throws InterruptedException {
        Client ann = new Client();
        Client ben = new Client();
        connect("/plan?password=secret", ann);
        WebSocket socket = http.newWebSocketBuilder()
                .subprotocols("starling.password", "starling.password.c2VjcmV0")
                .buildAsync(URI.create("ws://127.0.0.1:" + roomServer.port() + "/plan"), ben)
                .join();
        byte[] state = {1, 6, 1, 77, 1, 2, '{', '}'};
        assertThat(ann.messages.poll(20, TimeUnit.SECONDS)).isNotNull();
        socket.sendBinary(ByteBuffer.wrap(state), true).join();

        assertThat(socket.getSubprotocol()).isEqualTo("starling.password");
        Eventually.holds(() -> ann.messages.stream().anyMatch(message -> Arrays.equals(message, state)));
    }

    @Test
    void only_an_allowed_origin_may_send_a_password_header_for_the_ice_servers() throws IOException {
        String head = " /-/ice.json HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n";
        String preflight = "OPTIONS" + head + "Access-Control-Request-Method: GET\r\nOrigin: ";

        assertThat(RawHttp.send(roomServer.port(), preflight + "https://example.org\r\n\r\n")
                        .header("Access-Control-Allow-Headers"))
                .isEqualTo("starling-password");
        assertThat(RawHttp.send(roomServer.port(), preflight + "https://example.com\r\n\r\n")
                        .status())
                .isEqualTo(403);
        assertThat(RawHttp.send(roomServer.port(), "GET" + head + "Starling-Password: *\r\n\r\n")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void another_machine_may_send_a_password_only_through_tls() throws IOException {
        roomServer.close();
        roomServer = RoomServer.openForOtherMachines(
                BrowserRooms.on(peer),
                RoomServer.Settings.of("127.0.0.1", 0).refused(refused::add),
                request -> new WebAnswer.Content(200, "text/plain", new byte[0]));

        for (String password : List.of(
                "?password=secret HTTP/1.1\r\n",
                " HTTP/1.1\r\nStarling-Password: c2VjcmV0\r\n",
                " HTTP/1.1\r\nSec-WebSocket-Protocol: starling.password, starling.password.c2VjcmV0\r\n")) {
            String request = "GET /plan" + password + "Host: 127.0.0.1\r\nConnection: close\r\n";
            assertThat(RawHttp.send(roomServer.port(), request + "\r\n").status())
                    .isEqualTo(403);
            assertThat(RawHttp.send(roomServer.port(), request + "X-Forwarded-Proto: https\r\n\r\n")
                            .status())
                    .isEqualTo(200);
        }
        assertThatThrownBy(() -> connect("/plan?password=secret", new Client()))
                .hasCauseInstanceOf(WebSocketHandshakeException.class);
        assertThat(refused).hasSize(4).allMatch(reason -> reason.contains("password unencrypted"));
    }
}
