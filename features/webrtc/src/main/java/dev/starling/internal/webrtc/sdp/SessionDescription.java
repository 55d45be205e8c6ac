package dev.starling.internal.webrtc.sdp;

import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.ice.IceCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An offer or an answer.
 *
 * @param lite whether the sender is an ICE-lite agent
 * @param fingerprints the fingerprints with supported algorithms, at least one
 * @param messageBytesMax the largest message that the sender accepts, or 0 for any size
 * @param sections the media sections in order; an answer must repeat those of the offer (RFC 3264 §6)
 */
public record SessionDescription(
        IceCredentials ice,
        boolean lite,
        List<Fingerprint> fingerprints,
        Setup setup,
        int sctpPort,
        long messageBytesMax,
        List<CandidateLine> candidates,
        boolean endOfCandidates,
        List<Section> sections) {
    /** The sender's DTLS role (RFC 4145 §4). The active side is the client. */
    public enum Setup {
        ACTPASS,
        ACTIVE,
        PASSIVE
    }

    /**
     * A media section.
     *
     * @param data whether this is the section that carries the data channels
     */
    public record Section(String media, String protocol, String format, String mid, boolean data) {
        /** The only section of our own offers. */
        public static final Section DATA = new Section("application", "UDP/DTLS/SCTP", "webrtc-datachannel", "0", true);
    }

    public SessionDescription {
        fingerprints = List.copyOf(fingerprints);
        candidates = List.copyOf(candidates);
        sections = List.copyOf(sections);
    }

    /**
     * Parses a description.
     *
     * @throws IllegalArgumentException if it is malformed, too long, or has no data channel section
     */
    public static SessionDescription parse(String text) {
        return SdpParser.parse(text);
    }

    /** Returns the identifier of the data channel section. */
    public String mid() {
        return sections.stream().filter(Section::data).findFirst().orElseThrow().mid();
    }

    /** Returns the text of this description. */
    public String text() {
        // The session id only has to be unique, and the username fragment is random.
        long session = Integer.toUnsignedLong(ice.ufrag().hashCode());
        List<String> lines = new ArrayList<>(List.of("v=0", "o=- " + session + " 2 IN IP4 127.0.0.1", "s=-", "t=0 0"));
        lines.add("a=group:BUNDLE " + mid());
        if (lite) {
            lines.add("a=ice-lite");
        }
        for (Section section : sections) {
            lines.add("m=" + section.media() + (section.data() ? " 9 " : " 0 ") + section.protocol() + " "
                    + section.format());
            lines.add("c=IN IP4 0.0.0.0");
            lines.add("a=mid:" + section.mid());
            if (section.data()) {
                addDataAttributes(lines);
            }
        }
        return String.join("\r\n", lines) + "\r\n";
    }

    private void addDataAttributes(List<String> lines) {
        lines.add("a=ice-ufrag:" + ice.ufrag());
        lines.add("a=ice-pwd:" + ice.password());
        lines.add("a=ice-options:trickle");
        fingerprints.forEach(fingerprint -> lines.add("a=fingerprint:" + fingerprint));
        lines.add("a=setup:" + setup.name().toLowerCase(Locale.ROOT));
        lines.add("a=sctp-port:" + sctpPort);
        lines.add("a=max-message-size:" + messageBytesMax);
        candidates.forEach(candidate -> lines.add("a=" + candidate));
        if (endOfCandidates) {
            lines.add("a=end-of-candidates");
        }
    }
}
