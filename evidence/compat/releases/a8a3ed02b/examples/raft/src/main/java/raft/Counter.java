package raft;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The replicated state machine. The command {@code add:SESSION:SEQUENCE} adds one, and the others only return the value. */
final class Counter {
    static final String GET = "get";
    static final String NO_OP = "noop";
    static final Pattern CLIENT_COMMAND = Pattern.compile("get|add:\\d{1,9}:\\d{1,9}");

    /** A client's latest addition. A retry gets the same result, and is not applied again. */
    private record Session(int sequence, int result) {}

    private final Map<String, Session> sessions = new HashMap<>();
    private int value;

    int apply(String command) {
        String[] fields = command.split(":");
        if (!fields[0].equals("add")) {
            return value;
        }
        int sequence = Integer.parseInt(fields[2]);
        Session session = sessions.get(fields[1]);
        if (session == null || sequence > session.sequence()) {
            session = new Session(sequence, ++value);
            sessions.put(fields[1], session);
        }
        return session.result();
    }
}
