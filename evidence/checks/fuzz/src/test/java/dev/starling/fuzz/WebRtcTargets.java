package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import java.util.List;

/** The WebRTC stack: session descriptions, the DTLS handshake, SCTP with DCEP, and the webrtc-direct listener. */
final class WebRtcTargets {
    static final List<FuzzTarget> ALL = List.of(
            new FuzzTarget(
                    "sdp",
                    List.of(
                            "\nm=application 9 UDP/DTLS/SCTP webrtc-datachannel",
                            "\nm=video 0 RTP/AVP 96",
                            "\na=candidate:1 1 udp 9999999999 ::1 65535 typ relay",
                            "\na=fingerprint:sha-512 ",
                            "\na=max-message-size:",
                            "\na=sctp-port:",
                            "\na=bundle-only",
                            "\na=ice-lite"),
                    WebRtcTargets::description),
            new FuzzTarget("dtls-handshake", DtlsScript::handshake),
            new FuzzTarget("dtls-messages", DtlsScript::messages),
            new FuzzTarget("dtls-records", DtlsScript::records),
            new FuzzTarget("webrtc-direct-listener", DtlsScript::listener),
            new FuzzTarget("sctp-session", SctpScript::run));

    private WebRtcTargets() {}

    /** A description is refused with a reason, or its text parses to the same description. */
    private static void description(byte[] input) {
        SessionDescription parsed;
        try {
            parsed = SessionDescription.parse(Bytes.of(input).text());
        } catch (IllegalArgumentException refused) {
            assertThat(refused.getMessage()).isNotBlank();
            return;
        }
        assertThat(SessionDescription.parse(parsed.text())).isEqualTo(parsed);
    }
}
