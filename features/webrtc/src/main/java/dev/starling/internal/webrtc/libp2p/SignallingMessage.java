package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.CandidateLine;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A message of the protocol {@code /webrtc-signaling/0.0.1} (libp2p specs, webrtc, "Signaling Protocol"). */
record SignallingMessage(long type, String data) {
    static final int OFFER = 0;
    static final int ANSWER = 1;
    static final int CANDIDATE = 2;
    static final int BYTES_MAX = 16 << 10;

    /** A candidate has no quotes, and the only character in it that JSON may escape is the slash. */
    private static final Pattern CANDIDATE_FIELD = Pattern.compile("\"candidate\"\\s*:\\s*\"([^\"]+)\"");

    /** Returns the message for a candidate, whose data is the JSON of an {@code RTCIceCandidateInit}. */
    static SignallingMessage of(Candidate candidate, String mid) {
        return new SignallingMessage(CANDIDATE, "{\"candidate\":\"" + candidate + "\",\"sdpMid\":\"" + mid + "\"}");
    }

    /** @throws IllegalArgumentException if the message is malformed */
    static SignallingMessage decode(Bytes encoded) {
        long type = OFFER;
        String data = "";
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> type = in.varint();
                case 2 -> data = in.text(BYTES_MAX);
                default -> in.skip();
            }
        }
        return new SignallingMessage(type, data);
    }

    /**
     * Returns the candidate, or empty for the end of the candidates.
     *
     * @throws IllegalArgumentException if the candidate is malformed
     */
    Optional<CandidateLine> candidate() {
        Matcher field = CANDIDATE_FIELD.matcher(data);
        return field.find() ? Optional.of(CandidateLine.parse(field.group(1).replace("\\/", "/"))) : Optional.empty();
    }

    ByteBuffer framed() {
        return LengthPrefixed.framed(
                new ProtoWriter().varint(1, type).text(2, data).toBytes());
    }
}
