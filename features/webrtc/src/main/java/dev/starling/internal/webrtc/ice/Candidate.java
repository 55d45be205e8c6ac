package dev.starling.internal.webrtc.ice;

import dev.starling.core.Endpoint;

/** A UDP candidate of component 1 with an IP address (RFC 8445 §5.1). */
public record Candidate(String foundation, long priority, Endpoint address, Type type) implements CandidateLine {
    static final int CHARS_MAX = 1024;
    static final int FIELDS_MIN = 8;
    private static final String PREFIX = "candidate:";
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

        String token() {
            return token;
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

    /** Returns the attribute without {@code a=}. The related address is not disclosed (RFC 8839 §5.1). */
    @Override
    public String toString() {
        String related = type == Type.HOST ? "" : (address.ip().v4() ? " raddr 0.0.0.0" : " raddr ::") + " rport 9";
        return PREFIX + foundation + " 1 udp " + priority + " " + address.ip() + " " + address.port() + " typ "
                + type.token + related;
    }
}
