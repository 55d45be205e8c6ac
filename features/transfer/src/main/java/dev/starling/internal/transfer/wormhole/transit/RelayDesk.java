package dev.starling.internal.transfer.wormhole.transit;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The matching logic of a transit relay: it pairs two connections that present the same token. The caller owns the
 * connections, passes in their data until they are paired, and performs the returned actions. This class is not
 * thread-safe.
 */
public final class RelayDesk {
    private static final int LINE_BYTES_MAX = 1024;
    private static final Pattern REQUEST =
            Pattern.compile("please relay ([0-9a-zA-Z]{64})(?: for side ([0-9a-zA-Z]{16}))?");

    /** An action that the caller performs on a connection. */
    public sealed interface Answer {
        /** Write the line to the connection, and close it. */
        record Refuse(long connection, String line) implements Answer {}

        /** Close the connection, because another one of the same side was selected. */
        record Spare(long connection) implements Answer {}

        /** Write {@code ok} to both connections, and then forward the data between them. */
        record Join(long first, long second) implements Answer {}
    }

    private record Waiting(long connection, String side) {}

    private final Map<Long, StringBuilder> lines = new HashMap<>();
    /** The connections that have sent their request, by token, oldest first. */
    private final Map<String, List<Waiting>> waiting = new LinkedHashMap<>();

    private final Map<Long, String> tokens = new HashMap<>();

    public RelayDesk() {}

    /** Consumes data from an unpaired connection, and returns the resulting actions. */
    public List<Answer> received(long connection, ByteBuffer data) {
        if (tokens.containsKey(connection)) {
            left(connection);
            return List.of(new Answer.Refuse(connection, "impatient\n"));
        }
        StringBuilder line = lines.computeIfAbsent(connection, number -> new StringBuilder());
        while (data.hasRemaining()) {
            char next = (char) (data.get() & 0xff);
            if (next == '\n') {
                lines.remove(connection);
                return data.hasRemaining()
                        ? List.of(new Answer.Refuse(connection, "impatient\n"))
                        : asked(connection, line.toString());
            }
            line.append(next);
            if (line.length() >= LINE_BYTES_MAX) {
                lines.remove(connection);
                return List.of(new Answer.Refuse(connection, "bad handshake\n"));
            }
        }
        return List.of();
    }

    private List<Answer> asked(long connection, String line) {
        Matcher request = REQUEST.matcher(line);
        if (!request.matches()) {
            return List.of(new Answer.Refuse(connection, "bad handshake\n"));
        }
        String token = request.group(1);
        String side = request.group(2) == null ? "" : request.group(2);
        List<Waiting> present = waiting.computeIfAbsent(token, name -> new ArrayList<>());
        for (Waiting other : present) {
            if (side.isEmpty() || other.side.isEmpty() || !side.equals(other.side)) {
                List<Answer> answers = new ArrayList<>();
                answers.add(new Answer.Join(other.connection, connection));
                present.stream()
                        .filter(spare -> spare.connection != other.connection)
                        .forEach(spare -> answers.add(new Answer.Spare(spare.connection)));
                present.forEach(gone -> tokens.remove(gone.connection));
                waiting.remove(token);
                return answers;
            }
        }
        present.add(new Waiting(connection, side));
        tokens.put(connection, token);
        return List.of();
    }

    /** Removes an unpaired connection that has ended. */
    public void left(long connection) {
        lines.remove(connection);
        String token = tokens.remove(connection);
        List<Waiting> present = token == null ? null : waiting.get(token);
        if (present != null) {
            present.removeIf(one -> one.connection == connection);
            if (present.isEmpty()) {
                waiting.remove(token);
            }
        }
    }

    /** Encodes a line in ASCII. */
    public static byte[] bytes(String line) {
        return line.getBytes(StandardCharsets.US_ASCII);
    }
}
