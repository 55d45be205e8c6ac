package dev.starling.internal.documents.rooms;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.documents.wire.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The signalling server of {@code y-webrtc}, as a state machine. Browsers subscribe to rooms and publish the messages
 * that set up their connections. The server does not interpret them. It stores only each browser's first message,
 * because a browser announces itself only once.
 */
public final class SignalMachine implements Machine<SignalInput, SignalOutput> {
    private static final int FIRST_CHARS_MAX = 1024;
    private static final int ROOM_CHARS_MAX = 512;
    private static final int ROOMS_OF_ONE_MAX = 32;
    /**
     * A session description has a few thousand characters. With this limit, the encoded text fits into one topic
     * message.
     */
    private static final int TEXT_CHARS_MAX = 16 << 10;

    private static final String PONG = "{\"type\":\"pong\"}";

    private final int roomsMax;
    /** The first message of each browser, by room. It is empty until the browser has published. */
    private final Map<String, Map<Long, String>> rooms = new LinkedHashMap<>();

    /**
     * Creates a server.
     *
     * @param roomsMax the maximum number of occupied rooms
     */
    public SignalMachine(int roomsMax) {
        this.roomsMax = roomsMax;
    }

    /** Returns the number of occupied rooms. */
    public int rooms() {
        return rooms.size();
    }

    @Override
    public void handle(SignalInput input, Env<? super SignalOutput> env) {
        switch (input) {
            case SignalInput.Said(long visitor, String text) -> onBrowserMessage(visitor, text, env);
            case SignalInput.Left(long visitor) ->
                List.copyOf(rooms.keySet()).forEach(room -> leave(visitor, room, env));
            case SignalInput.Joined(String room) ->
                rooms.getOrDefault(room, Map.of()).values().stream()
                        .filter(first -> !first.isEmpty())
                        .forEach(first -> env.out(new SignalOutput.Publish(room, first)));
            case SignalInput.Heard(String room, String text) -> {
                if (parse(text) instanceof Map<?, ?> message) {
                    broadcast(room, message, env);
                }
            }
        }
    }

    private static @Nullable Object parse(String text) {
        try {
            return Json.parse(text);
        } catch (MalformedUpdate wrong) {
            return null;
        }
    }

    private void onBrowserMessage(long visitor, String text, Env<? super SignalOutput> env) {
        if (text.length() > TEXT_CHARS_MAX) {
            env.out(new SignalOutput.Refused(RoomRefusal.STATE_TOO_LONG));
            return;
        }
        if (!(parse(text) instanceof Map<?, ?> message) || !(message.get("type") instanceof String type)) {
            env.out(new SignalOutput.Refused(RoomRefusal.MALFORMED));
            return;
        }
        switch (type) {
            case "ping" -> env.out(new SignalOutput.Send(List.of(visitor), PONG));
            case "subscribe" -> topics(message).forEach(room -> enter(visitor, room, env));
            case "unsubscribe" -> topics(message).forEach(room -> leave(visitor, room, env));
            case "publish" -> {
                if (message.get("topic") instanceof String room && rooms.containsKey(room)) {
                    if (text.length() <= FIRST_CHARS_MAX) {
                        rooms.get(room).replace(visitor, "", text);
                    }
                    broadcast(room, message, env);
                    env.out(new SignalOutput.Publish(room, text));
                }
            }
            default -> env.out(new SignalOutput.Refused(RoomRefusal.MALFORMED));
        }
    }

    private static List<String> topics(Map<?, ?> message) {
        return message.get("topics") instanceof List<?> topics
                ? topics.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList()
                : List.of();
    }

    private void enter(long visitor, String room, Env<? super SignalOutput> env) {
        long entered =
                rooms.values().stream().filter(in -> in.containsKey(visitor)).count();
        Map<Long, String> present = rooms.get(room);
        // Half of the rooms are reserved for browsers that have none yet, so that a few browsers cannot occupy all of
        // them.
        int most = entered == 0 ? roomsMax : roomsMax / 2;
        if (room.length() > ROOM_CHARS_MAX
                || entered >= ROOMS_OF_ONE_MAX
                || (present == null && rooms.size() >= most)) {
            env.out(new SignalOutput.Refused(RoomRefusal.TOO_MANY));
            return;
        }
        if (present == null) {
            present = new LinkedHashMap<>();
            rooms.put(room, present);
            env.out(new SignalOutput.Wanted(room, true));
        }
        present.putIfAbsent(visitor, "");
    }

    private void leave(long visitor, String room, Env<? super SignalOutput> env) {
        Map<Long, String> present = rooms.get(room);
        if (present != null && present.remove(visitor) != null && present.isEmpty()) {
            rooms.remove(room);
            env.out(new SignalOutput.Wanted(room, false));
        }
    }

    /** Sends a message to all browsers in the room, including its author, with their number in the field "clients". */
    private void broadcast(String room, Map<?, ?> message, Env<? super SignalOutput> env) {
        Map<Long, String> present = rooms.get(room);
        if (present != null) {
            Map<Object, @Nullable Object> forwarded = new LinkedHashMap<>(message);
            forwarded.put("clients", (long) present.size());
            env.out(new SignalOutput.Send(List.copyOf(present.keySet()), Json.write(forwarded)));
        }
    }
}
