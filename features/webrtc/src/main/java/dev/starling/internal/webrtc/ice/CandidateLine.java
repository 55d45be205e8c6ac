package dev.starling.internal.webrtc.ice;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** A well-formed candidate attribute (RFC 8839 §5.1). Its {@code toString} is the attribute without {@code a=}. */
public sealed interface CandidateLine permits Candidate, CandidateLine.Named, CandidateLine.Unsupported {
    /** A candidate whose IP address is hidden behind a multicast DNS name (draft-ietf-mmusic-mdns-ice-candidates). */
    record Named(String foundation, long priority, String name, int port, Candidate.Type type)
            implements CandidateLine {
        /** A version 4 UUID. Other names could select a printer or another device whose name is easy to guess. */
        private static final Pattern NAME =
                Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}\\.local");

        /** Returns this candidate with the address to which its name resolves. */
        public Candidate at(IpAddress ip) {
            return new Candidate(foundation, priority, new Endpoint(ip, port), type);
        }

        @Override
        public String toString() {
            return "candidate:" + foundation + " 1 udp " + priority + " " + name + " " + port + " typ " + type.token();
        }
    }

    /**
     * A candidate that is ignored, as RFC 8839 §5.1 requires.
     *
     * @param feature what the candidate needs, as a noun for messages
     */
    record Unsupported(String attribute, String feature) implements CandidateLine {
        @Override
        public String toString() {
            return attribute;
        }
    }

    /**
     * Parses a candidate attribute, with or without {@code a=}.
     *
     * @throws IllegalArgumentException if the text is not a candidate
     */
    static CandidateLine parse(String text) {
        String attribute = text.strip().replaceFirst("^a=", "");
        String[] fields = attribute.split(" +");
        if (text.length() > Candidate.CHARS_MAX
                || fields.length < Candidate.FIELDS_MIN
                || !fields[0].matches("candidate:[A-Za-z0-9+/]{1,32}")
                || !fields[3].matches("[0-9]{1,10}")
                || !fields[5].matches("[0-9]{1,5}")
                || Integer.parseInt(fields[5]) > 0xffff
                || !fields[6].equals("typ")) {
            throw new IllegalArgumentException("an ICE candidate must have the form"
                    + " \"candidate:FOUNDATION COMPONENT TRANSPORT PRIORITY ADDRESS PORT typ TYPE\"");
        }
        Optional<Candidate.Type> type = Arrays.stream(Candidate.Type.values())
                .filter(known -> known.token().equals(fields[7]))
                .findFirst();
        if (!fields[2].equalsIgnoreCase("udp")) {
            return new Unsupported(attribute, fields[2].equalsIgnoreCase("tcp") ? "TCP" : "an unknown transport");
        }
        if (!fields[1].equals("1") || type.isEmpty()) {
            return new Unsupported(attribute, type.isEmpty() ? "an unknown type" : "a second component");
        }
        String foundation = fields[0].substring(fields[0].indexOf(':') + 1);
        long priority = Math.min(Long.parseLong(fields[3]), Integer.MAX_VALUE);
        String host = fields[4].toLowerCase(Locale.ROOT);
        int port = Integer.parseInt(fields[5]);
        if (host.matches("[0-9.]+|[0-9a-f.]*:[0-9a-f:.]*")) {
            return new Candidate(foundation, priority, new Endpoint(IpAddress.parse(host), port), type.get());
        }
        return Named.NAME.matcher(host).matches()
                ? new Named(foundation, priority, host, port, type.get())
                : new Unsupported(attribute, "a host name other than UUID.local");
    }
}
