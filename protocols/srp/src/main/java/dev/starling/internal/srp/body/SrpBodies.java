package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;

/**
 * Parses and writes the JSON bodies of control packets (docs/protocol/srp.md §3). The parser checks every key and is
 * thus stricter than the reference implementation, which stops at the first absent key. For compatibility with deployed
 * peers, it accepts a null {@code natType} in a PING and the keys that only version 0.5.4 writes.
 */
public final class SrpBodies {
    /** The maximum length of a body in bytes, which is that of a packet's message. */
    public static final int BYTES_MAX = 1024;

    private SrpBodies() {}

    /** The result of {@link #parse}. */
    public sealed interface Parsed {
        /** A valid body. */
        record Ok(SrpBody body) implements Parsed {}

        /**
         * An invalid body.
         *
         * @param detail a human-readable description of the violation
         */
        record Refused(String detail) implements Parsed {}

        /** A JOIN from a peer that does not know its own address or NAT type yet. It is well-formed but unusable. */
        record Unready() implements Parsed {}
    }

    /** Returns whether a peer may announce this NAT type: bits 0 and 2 are set, and no bit above 4. */
    public static boolean isNatType(int bits) {
        return bits >= 0 && bits < 32 && (bits & 0b101) == 0b101;
    }

    /** Parses a body of this type. It never throws. */
    public static Parsed parse(BodyType type, Bytes message) {
        if (message.length() > BYTES_MAX) {
            return new Parsed.Refused("a body must have at most " + BYTES_MAX + " bytes, not " + message.length());
        }
        return switch (type) {
            case PING, PONG, INTRO, JOIN -> new BodyReader(type).read(message);
            case QUERY -> BodyReader.parseQuery(message);
        };
    }

    /**
     * Writes a body as the reference implementation does: as compact ASCII, in the same key order, and without absent
     * keys.
     */
    public static Bytes write(SrpBody body) {
        return switch (body) {
            case SrpBody.Ping ping -> ping(ping);
            case SrpBody.Pong pong -> pong(pong);
            case SrpBody.Intro intro -> intro(intro);
            case SrpBody.Join join -> join(join);
            case SrpBody.QueryRequest question -> question.json();
        };
    }

    /** Writes a ping. Traversal requests start with the flags, and all other pings with the sender's id. */
    private static Bytes ping(SrpBody.Ping b) {
        BodyWriter out = new BodyWriter();
        boolean flagsFirst = b.isConnection() != null && b.cacheSize() == null;
        if (!flagsFirst) {
            out.put(BodyField.REQUESTER_PEER_ID, b.requesterPeerId());
        }
        out.put(BodyField.NAT_TYPE, b.natType())
                .put(BodyField.CACHE_SIZE, b.cacheSize())
                .put(BodyField.IS_CONNECTION, b.isConnection())
                .put(BodyField.IS_REFLECTION, b.isReflection())
                .put(BodyField.REFLECTION_ID, b.reflectionId())
                .put(BodyField.IS_PROBE, b.isProbe())
                .put(BodyField.PROBE_EXTERNAL_PORT, b.probeExternalPort())
                .put(BodyField.PING_ID, b.pingId())
                .put(BodyField.IS_DEBUG, b.isDebug())
                .put(BodyField.CACHE_SUMMARY_HASH, b.cacheSummaryHash());
        if (flagsFirst) {
            out.put(BodyField.REQUESTER_PEER_ID, b.requesterPeerId());
        }
        return out.put(BodyField.UPTIME, b.uptime())
                .put(BodyField.TIMESTAMP, b.timestamp())
                .end();
    }

    private static Bytes pong(SrpBody.Pong b) {
        return new BodyWriter()
                .put(BodyField.CACHE_SIZE, b.cacheSize())
                .put(BodyField.UPTIME, b.uptime())
                .put(BodyField.RESPONDER_PEER_ID, b.responderPeerId())
                .put(BodyField.REQUESTER_PEER_ID, b.requesterPeerId())
                .put(BodyField.PORT, b.port())
                .put(BodyField.IS_PROBE, b.isProbe())
                .put(BodyField.ADDRESS, b.address())
                .put(BodyField.REFLECTION_ID, b.reflectionId())
                .put(BodyField.PING_ID, b.pingId())
                .put(BodyField.IS_REFLECTION, b.isReflection())
                .put(BodyField.NAT_TYPE, b.natType())
                .put(BodyField.IS_CONNECTION, b.isConnection())
                .put(BodyField.IS_DEBUG, b.isDebug())
                .put(BodyField.REJECTED, b.rejected())
                .put(BodyField.CACHE_SUMMARY_HASH, b.cacheSummaryHash())
                .end();
    }

    private static Bytes intro(SrpBody.Intro b) {
        return new BodyWriter()
                .put(BodyField.REQUESTER_PEER_ID, b.requesterPeerId())
                .put(BodyField.RESPONDER_PEER_ID, b.responderPeerId())
                .put(BodyField.IS_RENDEZVOUS, b.isRendezvous())
                .put(BodyField.NAT_TYPE, b.natType())
                .put(BodyField.ADDRESS, b.address())
                .put(BodyField.PORT, b.port())
                .put(BodyField.TIMESTAMP, b.timestamp())
                .end();
    }

    /**
     * Writes a JOIN. A rendezvous reply has its own type before the relay's keys, while in an announcement the relay
     * adds the type too.
     */
    private static Bytes join(SrpBody.Join b) {
        BodyWriter out = new BodyWriter()
                .put(BodyField.REQUESTER_PEER_ID, b.requesterPeerId())
                .put(BodyField.NAT_TYPE, b.natType())
                .put(BodyField.ADDRESS, b.address())
                .put(BodyField.PORT, b.port())
                .put(BodyField.KEY, b.key())
                .put(BodyField.IS_CONNECTION, b.isConnection());
        boolean reply = b.rendezvousRequesterPeerId() != null;
        if (reply) {
            out.put(BodyField.RENDEZVOUS_TYPE, b.rendezvousType())
                    .put(BodyField.RENDEZVOUS_REQUESTER_PEER_ID, b.rendezvousRequesterPeerId());
        }
        out.put(BodyField.RENDEZVOUS_ADDRESS, b.rendezvousAddress()).put(BodyField.RENDEZVOUS_PORT, b.rendezvousPort());
        if (!reply) {
            out.put(BodyField.RENDEZVOUS_TYPE, b.rendezvousType());
        }
        return out.put(BodyField.RENDEZVOUS_PEER_ID, b.rendezvousPeerId())
                .put(BodyField.RENDEZVOUS_DEADLINE, b.rendezvousDeadline())
                .end();
    }
}
