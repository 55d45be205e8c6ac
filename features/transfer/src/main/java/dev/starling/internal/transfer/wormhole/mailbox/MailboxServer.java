package dev.starling.internal.transfer.wormhole.mailbox;

import static dev.starling.internal.core.util.Millis.SECOND_MS;

import dev.starling.config.MailboxLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.transfer.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a mailbox server. Two sides meet under a nameplate and leave encrypted messages for each other.
 * It responds like magic-wormhole's server, except that a refused third side does not lock out the first two.
 */
public final class MailboxServer implements Machine<MailboxInput, MailboxOutput> {
    private static final int NAME_CHARS_MAX = 200;
    private static final int ID_BYTES = 8;
    private static final int NAMEPLATE_MAX = 999_999;
    private static final char[] BASE_32 = "abcdefghijklmnopqrstuvwxyz234567".toCharArray();

    /** The state of one client connection. */
    private static final class Client {
        @Nullable
        String space;

        String side = "";
        boolean allocated;
        String claimed = "";
        boolean released;

        @Nullable
        Mailbox open;

        String opened = "";
        boolean closed;
    }

    private MailboxLimits limits;
    private final String notice;
    private final Map<Long, Client> visitors = new HashMap<>();
    /** The mailboxes, by application id and then by mailbox id. */
    private final Map<String, Map<String, Mailbox>> spaces = new LinkedHashMap<>();

    private long bytes;
    private long refusals;
    private long pruneNs = Env.NEVER;

    /**
     * Creates a server.
     *
     * @param limits the storage limits
     * @param notice a message of the day for every client, or an empty string
     */
    public MailboxServer(MailboxLimits limits, String notice) {
        this.limits = limits;
        this.notice = notice;
    }

    /** Returns the number of mailboxes. */
    public int mailboxes() {
        return spaces.values().stream().mapToInt(Map::size).sum();
    }

    /** Replaces the limits. Mailboxes and messages beyond the new limits remain until they are closed or expire. */
    public void limits(MailboxLimits value) {
        limits = value;
    }

    /** Returns the size of all stored messages. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of requests that were refused because of a storage limit. */
    public long refusals() {
        return refusals;
    }

    @Override
    public long deadlineNs() {
        return pruneNs;
    }

    @Override
    public void handle(MailboxInput input, Env<? super MailboxOutput> env) {
        switch (input) {
            case MailboxInput.Joined(long number) -> {
                visitors.put(number, new Client());
                answer(number, "welcome", Map.of("welcome", notice.isEmpty() ? Map.of() : Map.of("motd", notice)), env);
            }
            case MailboxInput.Said(long number, String text) -> {
                Client visitor = visitors.get(number);
                if (visitor != null) {
                    onMessage(number, visitor, text, env);
                }
            }
            case MailboxInput.Left(long number) -> {
                Client visitor = visitors.remove(number);
                if (visitor != null && visitor.open != null) {
                    visitor.open.listeners.remove(number);
                    visitor.open.usedNs = env.nowNs();
                }
            }
            case MailboxInput.Tick t -> prune(env);
        }
        if (pruneNs == Env.NEVER && !spaces.isEmpty()) {
            pruneNs = env.nowNs() + limits.idle().toNanos() / 2;
        }
    }

    // ---- responses

    private static void answer(
            long visitor, String type, Map<String, ? extends @Nullable Object> fields, Env<? super MailboxOutput> env) {
        Map<String, @Nullable Object> message = new LinkedHashMap<>(fields);
        message.put("type", type);
        message.put("server_tx", env.epochMs() / (double) SECOND_MS);
        env.out(new MailboxOutput.Send(visitor, JsonValues.write(message)));
    }

    /** A request that is answered with an error. The connection stays open. */
    private static final class RequestException extends Exception {
        private static final long serialVersionUID = 1L;

        RequestException(String error) {
            super(error, null, false, false);
        }
    }

    private void onMessage(long number, Client visitor, String text, Env<? super MailboxOutput> env) {
        Object parsed = JsonValues.parse(text);
        if (!(parsed instanceof Map<?, ?> message)) {
            env.out(new MailboxOutput.Dismiss(number, "a message is a JSON object"));
            return;
        }
        try {
            if (!(message.get("type") instanceof String type)) {
                throw new RequestException("missing 'type'");
            }
            Map<String, @Nullable Object> confirmed = new LinkedHashMap<>();
            confirmed.put("id", message.get("id"));
            answer(number, "ack", confirmed, env);
            dispatch(number, visitor, type, message, env);
        } catch (RequestException wrong) {
            Map<String, Object> error = new LinkedHashMap<>();
            error.put("error", String.valueOf(wrong.getMessage()));
            error.put("orig", message);
            answer(number, "error", error, env);
        }
    }

    private void dispatch(long number, Client visitor, String type, Map<?, ?> message, Env<? super MailboxOutput> env)
            throws RequestException {
        if (type.equals("ping")) {
            Object ping = message.get("ping");
            if (ping == null) {
                throw new RequestException("ping requires 'ping'");
            }
            answer(number, "pong", Map.of("pong", ping), env);
            return;
        }
        if (type.equals("bind")) {
            bind(visitor, message);
            return;
        }
        String space = visitor.space;
        if (space == null) {
            throw new RequestException("must bind first");
        }
        switch (type) {
            case "list" -> {
                List<Map<String, String>> all = boxes(space).values().stream()
                        .filter(Mailbox::isClaimed)
                        .map(box -> Map.of("id", box.nameplate))
                        .toList();
                answer(number, "nameplates", Map.of("nameplates", all), env);
            }
            case "allocate" -> allocate(number, visitor, space, env);
            case "claim" -> claim(number, visitor, space, message, env);
            case "release" -> release(number, visitor, space, message, env);
            case "open" -> open(number, visitor, space, message, env);
            case "add" -> add(visitor, message, env);
            case "close" -> close(number, visitor, space, message, env);
            default -> throw new RequestException("unknown type");
        }
    }

    private static void bind(Client visitor, Map<?, ?> message) throws RequestException {
        if (visitor.space != null) {
            throw new RequestException("already bound");
        }
        String space = name(message, "appid", "bind requires 'appid'");
        visitor.side = name(message, "side", "bind requires 'side'");
        visitor.space = space;
    }

    private static String name(Map<?, ?> message, String field, String missing) throws RequestException {
        if (!(message.get(field) instanceof String name)) {
            throw new RequestException(missing);
        }
        if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
            throw new RequestException("'" + field + "' has 1 to " + NAME_CHARS_MAX + " characters");
        }
        return name;
    }

    private Map<String, Mailbox> boxes(String space) {
        return spaces.getOrDefault(space, Map.of());
    }

    // ---- nameplates

    private Optional<Mailbox> named(String space, String nameplate) {
        return boxes(space).values().stream()
                .filter(box -> box.nameplate.equals(nameplate) && !box.claims.isEmpty())
                .findFirst();
    }

    private void allocate(long number, Client visitor, String space, Env<? super MailboxOutput> env)
            throws RequestException {
        if (visitor.allocated) {
            throw new RequestException("you already allocated one, don't be greedy");
        }
        String free = free(space, env);
        hold(space, free, visitor.side, env);
        visitor.allocated = true;
        answer(number, "allocated", Map.of("nameplate", free), env);
    }

    /**
     * Returns a free nameplate. It prefers short ones, and chooses at random so that the next one cannot be guessed.
     */
    private String free(String space, Env<?> env) throws RequestException {
        for (int from = 1; from <= NAMEPLATE_MAX; from *= 10) {
            List<String> free = new ArrayList<>();
            int until = from * 10;
            if (from < 1_000) {
                for (int i = from; i < until; i++) {
                    if (named(space, String.valueOf(i)).isEmpty()) {
                        free.add(String.valueOf(i));
                    }
                }
            } else {
                String drawn = String.valueOf(env.random().nextInt(from, until));
                if (named(space, drawn).isEmpty()) {
                    free.add(drawn);
                }
            }
            if (!free.isEmpty()) {
                return free.get(env.random().nextInt(free.size()));
            }
        }
        throw new RequestException("no nameplate is free; try again later");
    }

    private Mailbox hold(String space, String nameplate, String side, Env<? super MailboxOutput> env)
            throws RequestException {
        Optional<Mailbox> present = named(space, nameplate);
        Mailbox box = present.isPresent() ? present.get() : make(space, newId(env), nameplate, env);
        if (Boolean.FALSE.equals(box.claims.get(side))) {
            throw new RequestException("reclaimed");
        }
        if (!box.admits(side)) {
            removeAbandonedSide(space, box);
        }
        if (!box.admits(side)) {
            throw new RequestException("crowded");
        }
        box.claims.put(side, true);
        box.sides.put(side, true);
        box.usedNs = env.nowNs();
        env.out(new MailboxOutput.Changed());
        return box;
    }

    /**
     * Frees the slot of a side that has disconnected before its first message. Its partner never learns of it, and would keep the full
     * mailbox alive forever. Such a side has not made a guess at the code.
     */
    private void removeAbandonedSide(String space, Mailbox box) {
        box.sides.keySet().stream()
                .filter(side -> box.messages.stream().noneMatch(message -> side.equals(message.get("side"))))
                .filter(side -> visitors.values().stream()
                        .noneMatch(client -> side.equals(client.side) && space.equals(client.space)))
                .findFirst()
                .ifPresent(side -> {
                    box.sides.remove(side);
                    box.claims.remove(side);
                });
    }

    private static String newId(Env<?> env) {
        byte[] random = new byte[ID_BYTES];
        env.random().nextBytes(random);
        StringBuilder text = new StringBuilder();
        long left = 0;
        int bits = 0;
        for (byte one : random) {
            left = (left << 8) | (one & 0xff);
            bits += 8;
            while (bits >= 5) {
                bits -= 5;
                text.append(BASE_32[(int) ((left >>> bits) & 31)]);
            }
        }
        return text.append(BASE_32[(int) ((left << (5 - bits)) & 31)]).toString();
    }

    private Mailbox make(String space, String id, String nameplate, Env<?> env) throws RequestException {
        if (mailboxes() >= limits.mailboxes() || bytes >= limits.bytes()) {
            refusals++;
            throw new RequestException("this server is full; try again in some minutes");
        }
        Mailbox made = new Mailbox(id, nameplate, env.nowNs());
        spaces.computeIfAbsent(space, name -> new LinkedHashMap<>()).put(id, made);
        return made;
    }

    private void claim(long number, Client visitor, String space, Map<?, ?> message, Env<? super MailboxOutput> env)
            throws RequestException {
        String nameplate = name(message, "nameplate", "claim requires 'nameplate'");
        if (!visitor.claimed.isEmpty()) {
            throw new RequestException("only one claim per connection");
        }
        if (!Code.isValid(nameplate) || nameplate.contains("-")) {
            env.out(new MailboxOutput.Dismiss(number, "a nameplate is a number"));
            return;
        }
        Mailbox box = hold(space, nameplate, visitor.side, env);
        visitor.claimed = nameplate;
        answer(number, "claimed", Map.of("mailbox", box.id), env);
    }

    private void release(long number, Client visitor, String space, Map<?, ?> message, Env<? super MailboxOutput> env)
            throws RequestException {
        if (visitor.released) {
            throw new RequestException("only one release per connection");
        }
        String nameplate = visitor.claimed;
        if (message.get("nameplate") instanceof String given) {
            if (!nameplate.isEmpty() && !nameplate.equals(given)) {
                throw new RequestException("release and claim must use same nameplate");
            }
            nameplate = given;
        } else if (nameplate.isEmpty()) {
            throw new RequestException("release without nameplate must follow claim");
        }
        visitor.released = true;
        named(space, nameplate).ifPresent(box -> {
            box.claims.replace(visitor.side, false);
            if (!box.isClaimed()) {
                // The nameplate is free again. The mailbox remains for the sides that have opened it.
                box.claims.clear();
            }
            tidy(space, box);
        });
        env.out(new MailboxOutput.Changed());
        answer(number, "released", Map.of(), env);
    }

    // ---- mailboxes

    private void open(long number, Client visitor, String space, Map<?, ?> message, Env<? super MailboxOutput> env)
            throws RequestException {
        String id = name(message, "mailbox", "open requires 'mailbox'");
        if (visitor.open != null || visitor.closed) {
            throw new RequestException("only one open per connection");
        }
        Mailbox present = boxes(space).get(id);
        Mailbox box = present == null ? make(space, id, "", env) : present;
        if (!box.admits(visitor.side)) {
            throw new RequestException("crowded");
        }
        box.sides.put(visitor.side, true);
        box.listeners.add(number);
        box.usedNs = env.nowNs();
        visitor.open = box;
        visitor.opened = id;
        env.out(new MailboxOutput.Changed());
        box.messages.forEach(stored -> answer(number, "message", stored, env));
    }

    private void add(Client visitor, Map<?, ?> message, Env<? super MailboxOutput> env) throws RequestException {
        Mailbox box = visitor.open;
        if (box == null) {
            throw new RequestException("must open mailbox before adding");
        }
        if (!message.containsKey("phase")) {
            throw new RequestException("missing 'phase'");
        }
        if (!message.containsKey("body")) {
            throw new RequestException("missing 'body'");
        }
        Map<String, @Nullable Object> stored = new LinkedHashMap<>();
        stored.put("side", visitor.side);
        stored.put("phase", message.get("phase"));
        stored.put("body", message.get("body"));
        stored.put("id", message.get("id"));
        int length = JsonValues.write(stored).length();
        if (box.bytes + length > limits.mailboxBytes() || bytes + length > limits.bytes()) {
            refusals++;
            throw new RequestException("the message is too large for this server; shorten it, or send it as a file");
        }
        stored.put("server_rx", env.epochMs() / (double) SECOND_MS);
        box.messages.add(stored);
        box.bytes += length;
        bytes += length;
        box.usedNs = env.nowNs();
        env.out(new MailboxOutput.Changed());
        box.listeners.forEach(listener -> answer(listener, "message", stored, env));
    }

    private void close(long number, Client visitor, String space, Map<?, ?> message, Env<? super MailboxOutput> env)
            throws RequestException {
        if (visitor.closed) {
            throw new RequestException("only one close per connection");
        }
        String id = visitor.opened;
        if (message.get("mailbox") instanceof String given) {
            if (!id.isEmpty() && !id.equals(given)) {
                throw new RequestException("open and close must use same mailbox");
            }
            id = given;
        } else if (id.isEmpty()) {
            throw new RequestException("close without mailbox must follow open");
        }
        visitor.closed = true;
        visitor.open = null;
        Mailbox box = boxes(space).get(id);
        if (box != null) {
            box.listeners.remove(number);
            box.sides.replace(visitor.side, false);
            box.claims.replace(visitor.side, false);
            tidy(space, box);
        }
        env.out(new MailboxOutput.Changed());
        answer(number, "closed", Map.of(), env);
    }

    private void tidy(String space, Mailbox box) {
        if (box.isOver()) {
            forget(space, box);
        }
    }

    private void forget(String space, Mailbox box) {
        Map<String, Mailbox> all = spaces.get(space);
        if (all != null && all.remove(box.id) != null) {
            bytes -= box.bytes;
            if (all.isEmpty()) {
                spaces.remove(space);
            }
        }
    }

    private void prune(Env<? super MailboxOutput> env) {
        if (env.nowNs() < pruneNs) {
            return;
        }
        pruneNs = Env.NEVER;
        long latest = env.nowNs() - limits.idle().toNanos();
        List.copyOf(spaces.entrySet())
                .forEach(space -> List.copyOf(space.getValue().values()).stream()
                        .filter(box -> box.listeners.isEmpty() && box.usedNs <= latest)
                        .forEach(box -> {
                            forget(space.getKey(), box);
                            env.out(new MailboxOutput.Changed());
                        }));
    }

    // ---- persistence

    /** Returns the state that must survive a restart. Clients reconnect by themselves. */
    public Bytes snapshot() {
        List<Map<String, Object>> all = new ArrayList<>();
        spaces.forEach((space, boxes) -> boxes.values().forEach(box -> {
            Map<String, Object> kept = new LinkedHashMap<>();
            kept.put("space", space);
            kept.put("id", box.id);
            kept.put("nameplate", box.nameplate);
            kept.put("sides", box.sides);
            kept.put("claims", box.claims);
            kept.put("messages", box.messages);
            all.add(kept);
        }));
        return Bytes.utf8(JsonValues.write(Map.of("mailboxes", all)));
    }

    /**
     * Restores a snapshot. Call it once, preferably before the first input. Later, the limits apply, a nameplate that is in use stays with its
     * clients, and the restored messages of an open mailbox reach a client when it opens the mailbox again.
     *
     * @return false if the bytes are not a snapshot, in which case nothing is restored
     */
    public boolean restore(Bytes snapshot, long nowNs) {
        if (snapshot.isEmpty()) {
            return true;
        }
        Object parsed = JsonValues.parseStored(snapshot.text());
        if (!(parsed instanceof Map<?, ?> kept) || !(kept.get("mailboxes") instanceof List<?> all)) {
            return false;
        }
        boolean merging = mailboxes() > 0;
        for (Object one : all) {
            if (one instanceof Map<?, ?> fields
                    && fields.get("space") instanceof String space
                    && fields.get("id") instanceof String id
                    && fields.get("nameplate") instanceof String nameplate) {
                if (merging && !hasRoomFor(fields.get("messages"))) {
                    refusals++;
                    continue;
                }
                Mailbox box = boxes(space).getOrDefault(id, new Mailbox(id, nameplate, nowNs));
                bytes -= box.bytes;
                flags(fields.get("sides"), box.sides);
                if (box.nameplate.equals(nameplate) && named(space, nameplate).isEmpty()) {
                    flags(fields.get("claims"), box.claims);
                }
                messages(fields.get("messages"), box);
                bytes += box.bytes;
                spaces.computeIfAbsent(space, name -> new LinkedHashMap<>()).put(id, box);
            }
        }
        return true;
    }

    private boolean hasRoomFor(@Nullable Object stored) {
        Mailbox measured = new Mailbox("", "", 0);
        messages(stored, measured);
        return mailboxes() < limits.mailboxes() && bytes + measured.bytes <= limits.bytes();
    }

    private static void flags(@Nullable Object kept, Map<String, Boolean> into) {
        if (kept instanceof Map<?, ?> sides) {
            sides.forEach((side, flag) -> into.putIfAbsent(String.valueOf(side), Boolean.TRUE.equals(flag)));
        }
    }

    private static void messages(@Nullable Object kept, Mailbox into) {
        for (Object one : kept instanceof List<?> all ? all : List.of()) {
            if (one instanceof Map<?, ?> message) {
                Map<String, @Nullable Object> stored = new LinkedHashMap<>();
                message.forEach((name, value) -> stored.put(String.valueOf(name), value));
                into.messages.add(stored);
                into.bytes += JsonValues.write(stored).length();
            }
        }
    }
}
