package dev.starling.cli.space;

import dev.starling.cli.terminal.QrCodeRenderer;
import dev.starling.core.Bytes;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.Presence;
import dev.starling.net.web.RoomPage;
import dev.starling.net.web.RoomServer;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.spaces.SpaceChat;
import dev.starling.peer.Subscription;
import dev.starling.spaces.Member;
import dev.starling.spaces.Space;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Runs {@code chat} and {@code cursors} in the process that holds the spaces. Each request begins with a space and a room. */
public final class RoomRequests {
    /** Lasts, and sends each message as {@link #LINE}. {@link #READY} follows the history. */
    public static final String CHAT = "chat";

    /** Has the author's device and name, and the message's id, text and time. */
    public static final String LINE = "line";

    /** Has the space's id, and this device's peer id, name and role, and the number of connected devices. */
    public static final String READY = "ready";

    /** Posts a message with an id and a text. */
    public static final String SAY = "say";

    /** Responds with the same verb and the names. */
    public static final String WHO = "who";

    /**
     * Lasts, and serves the page with a password, an address, a port, the public URL and further origins. It sends the same verb with the
     * port and the peer id, and then {@link #PEOPLE}.
     */
    public static final String PAGE = "page";

    /** Has the numbers of people and of browsers. */
    public static final String PEOPLE = "people";

    /** Stands for the port in the public URL. */
    public static final String PORT = "{port}";

    private RoomRequests() {}

    /** Returns false if the request is not one of these. */
    static boolean run(SpaceRequest request) {
        switch (request.message().verb()) {
            case CHAT -> chat(request, request.space());
            case PAGE -> page(request, request.space());
            case SAY -> {
                try (SpaceChat chat = open(request, request.space())) {
                    chat.post(request.argument(2), request.argument(3), System.currentTimeMillis());
                }
            }
            case WHO -> {
                try (SpaceChat chat = open(request, request.space())) {
                    request.events().accept(new Message(WHO, chat.people()));
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static SpaceChat open(SpaceRequest request, Space space) {
        return new SpaceChat(space, request.held().peer().peerId(), request.argument(1));
    }

    private static void chat(SpaceRequest request, Space space) {
        var _ = request.confirmations(space).catchUp();
        Semaphore changed = new Semaphore(0);
        AtomicBoolean rebuilt = new AtomicBoolean();
        try (SpaceChat chat = open(request, space);
                Subscription _ = space.onRebuild(name -> {
                    rebuilt.compareAndSet(false, name.equals(request.argument(1)));
                    changed.release();
                })) {
            chat.enter(changed::release);
            try {
                sendLines(request, chat);
                request.events().accept(ready(request, space));
                whileWanted(request, changed, () -> {
                    if (rebuilt.getAndSet(false)) {
                        request.note("changes were withdrawn or restored, so some messages above may no longer count");
                    }
                    sendLines(request, chat);
                });
            } finally {
                chat.leave();
            }
        }
    }

    private static Message ready(SpaceRequest request, Space space) {
        SpaceFields fields = SpaceFields.of(space);
        return Message.of(
                READY,
                space.id(),
                request.held().peer().peerId().toString(),
                space.self().map(Member::name).orElse(""),
                fields.role(),
                String.valueOf(fields.connected()));
    }

    private static void sendLines(SpaceRequest request, SpaceChat chat) {
        for (SpaceChat.Line line : chat.read()) {
            String device = line.author().device().toString();
            request.events()
                    .accept(Message.of(
                            LINE, device, line.author().name(), line.id(), line.text(), String.valueOf(line.atMs())));
        }
    }

    /** Runs a step on this thread, where it may block, after each change. */
    private static void whileWanted(SpaceRequest request, Semaphore changed, Runnable step) {
        var _ = request.cancelled().thenRun(changed::release);
        while (!request.cancelled().isDone()) {
            step.run();
            changed.acquireUninterruptibly();
            changed.drainPermits();
        }
    }

    private static void page(SpaceRequest request, Space space) {
        String room = request.argument(1);
        String password = request.argument(2);
        Predicate<String> isPassword = given -> MessageDigest.isEqual(
                Bytes.utf8(given).toArray(), Bytes.utf8(password).toArray());
        AtomicReference<String> url = new AtomicReference<>("");
        RoomPage page = new RoomPage(
                        () -> String.valueOf(url.get()),
                        name -> QrCodeRenderer.svg(url.get() + "/" + name),
                        given -> isPassword.test(given) ? "[]" : "")
                .homeRoom(room, /* hasPassword= */ true);
        int port = Integer.parseInt(request.argument(4));
        RoomServer.Settings listener =
                RoomServer.Settings.of(request.argument(3), port).origins(Set.copyOf(request.argumentsFrom(6)));
        try (BrowserRooms rooms = BrowserRooms.on(
                        request.held().peer(),
                        options -> options.secretResolver((name, given) -> name.equals(room) && isPassword.test(given)
                                        ? Optional.of(space.document(room))
                                        : Optional.empty())
                                .signallingPasswords(isPassword));
                RoomServer server = RoomServer.openWithHttps(
                        rooms, listener, page, request.held().peer().identity())) {
            url.set(request.argument(5).replace(PORT, String.valueOf(server.port())));
            Presence presence = rooms.keepOpen(room, password).orElseThrow().presence();
            Semaphore changed = new Semaphore(0);
            presence.onChange(changed::release);
            request.events()
                    .accept(Message.of(
                            PAGE,
                            String.valueOf(server.port()),
                            request.held().peer().peerId().toString()));
            whileWanted(
                    request,
                    changed,
                    () -> request.events()
                            .accept(Message.of(
                                    PEOPLE,
                                    String.valueOf(presence.userCount()),
                                    String.valueOf(presence.browserCount()))));
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot listen on " + request.argument(3) + ":" + port + ": " + e.getMessage()
                            + "; choose another port, as with 'starling cursors --port 0'",
                    e);
        }
    }
}
