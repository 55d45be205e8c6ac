package dev.starling.ice;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Arrays;
import java.util.Optional;

/** A UDP candidate of component 1 with an IP address (RFC 8445 §5.1). */
public record Candidate(String foundation, long priority, Endpoint address, Type type) {
    private static final String PREFIX = "candidate:";
    private static final int CHARS_MAX = 1024;
    private static final int FIELDS_MIN = 8;
    private static final int LOCAL_PREFERENCE_MAX = 0xffff;

    /** The origin of a candidate, with its name in SDP and its recommended preference (RFC 8445 §5.1.2.2). */
    public enum Type {
        HOST("host", 126),
        PEER_REFLEXIVE("prflx", 110),
        SERVER_REFLEXIVE("srflx", 100),
        RELAYED("relay", 0);

        private final String token;
        private final int preference;

        Type(String token, int preference) {
            this.token = token;
            this.preference = preference;
        }

        /** Returns the priority of the candidate with the given index among those of this type. */
        long priority(int index) {
            return ((long) preference << 24) | ((long) (LOCAL_PREFERENCE_MAX - index) << 8) | 255;
        }
    }

    /** Returns a candidate with the recommended priority. A lower index is preferred. */
    public static Candidate of(Type type, int index, Endpoint address) {
        return new Candidate(String.valueOf(type.preference * 100 + index + 1), type.priority(index), address, type);
    }

    /**
     * Parses a candidate attribute (RFC 8839 §5.1), with or without {@code a=}.
     *
     * @return empty for a valid candidate that cannot be used: TCP, another component or type, or a host name
     * @throws IllegalArgumentException if the text is not a candidate
     */
    public static Optional<Candidate> parse(String text) {
        String attribute = text.strip().replaceFirst("^a=", "");
        String[] fields = attribute.split(" +");
        if (text.length() > CHARS_MAX
                || !attribute.startsWith(PREFIX)
                || fields.length < FIELDS_MIN
                || !fields[0].matches("candidate:[A-Za-z0-9+/]{1,32}")
                || !fields[3].matches("[0-9]{1,10}")
                || !fields[5].matches("[0-9]{1,5}")
                || !fields[6].equals("typ")) {
            throw new IllegalArgumentException("an ICE candidate must have the form"
                    + " \"candidate:FOUNDATION COMPONENT TRANSPORT PRIORITY ADDRESS PORT typ TYPE\"");
        }
        boolean literal = fields[4].matches("[0-9.]+|[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*");
        if (!fields[1].equals("1") || !fields[2].equalsIgnoreCase("udp") || !literal) {
            return Optional.empty();
        }
        Endpoint address = new Endpoint(IpAddress.parse(fields[4]), Integer.parseInt(fields[5]));
        long priority = Math.min(Long.parseLong(fields[3]), Integer.MAX_VALUE);
        return Arrays.stream(Type.values())
                .filter(type -> type.token.equals(fields[7]))
                .findFirst()
                .map(type -> new Candidate(fields[0].substring(PREFIX.length()), priority, address, type));
    }

    /** Returns the attribute without {@code a=}. The related address is not disclosed (RFC 8839 §5.1). */
    @Override
    public String toString() {
        String related = type == Type.HOST ? "" : (address.ip().v4() ? " raddr 0.0.0.0" : " raddr ::") + " rport 9";
        return PREFIX + foundation + " 1 udp " + priority + " " + address.ip() + " " + address.port() + " typ "
                + type.token + related;
    }
}
