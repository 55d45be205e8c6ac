package dev.starling.internal.webrtc.sdp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.ice.IceCredentials;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SessionDescriptionTest {
    private static final String FINGERPRINT = "sha-256 " + "AB:".repeat(31) + "AB";
    private static final String OFFER = """
            v=0
            o=- 1 2 IN IP4 127.0.0.1
            s=-
            t=0 0
            a=fingerprint:sha-1 00:11
            a=fingerprint:%s
            a=group:BUNDLE voice data
            m=audio 9 UDP/TLS/RTP/SAVPF 111 63
            a=mid:voice
            a=ice-ufrag:other
            m=application 9 UDP/DTLS/SCTP webrtc-datachannel
            a=candidate:1 1 UDP 2113937151 11.0.0.1 50000 typ host generation 0
            a=candidate:2 1 udp 2113937151 0b7a3a0c-1111-4222-8333-444455556666.local 50001 typ host
            a=candidate:3 1 tcp 1518280447 11.0.0.1 9 typ host tcptype active
            a=candidate:4 1 udp 16777215 2001:db8::1 3478 typ relay raddr :: rport 0
            a=ice-ufrag:abcd
            a=ice-pwd:0123456789012345678901
            a=setup:actpass
            a=mid:data
            """.formatted(FINGERPRINT);

    @Test
    void an_offer_yields_its_data_section_with_inherited_attributes_defaults_and_candidates() {
        SessionDescription offer = SessionDescription.parse(OFFER);

        assertThat(offer.ice()).isEqualTo(new IceCredentials("abcd", "0123456789012345678901"));
        assertThat(offer.fingerprints()).singleElement().hasToString(FINGERPRINT);
        assertThat(List.of(offer.mid(), offer.sctpPort(), offer.messageBytesMax()))
                .containsExactly("data", 5000, 65_536L);
        String name = "0b7a3a0c-1111-4222-8333-444455556666.local";
        assertThat(offer.candidates())
                .containsExactly(
                        new Candidate("1", 2113937151, Endpoint.parse("11.0.0.1:50000"), Candidate.Type.HOST),
                        new CandidateLine.Named("2", 2113937151, name, 50001, Candidate.Type.HOST),
                        new CandidateLine.Unsupported(
                                "candidate:3 1 tcp 1518280447 11.0.0.1 9 typ host tcptype active", "TCP"),
                        new Candidate("4", 16777215, Endpoint.parse("[2001:db8::1]:3478"), Candidate.Type.RELAYED));
    }

    @Test
    void the_text_rejects_other_media_in_place_and_parses_to_the_same_description() {
        SessionDescription offer = SessionDescription.parse(OFFER);

        assertThat(offer.text())
                .containsSubsequence("BUNDLE data\r\n", "m=audio 0 ", "a=mid:voice", "m=application 9 ");
        assertThat(SessionDescription.parse(offer.text())).isEqualTo(offer);
    }

    @ParameterizedTest
    @CsvSource({
        "v=0, hello, must start with v=0",
        "m=application 9, m=application 0, no accepted section",
        "UDP/DTLS/SCTP, TCP/DTLS/SCTP, TCP is not supported",
        "50001 typ, 65536 typ, an ICE candidate must have the form",
        "sha-256, md5, no a=fingerprint",
        "AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB, AB, 16 bytes of sha-256",
        "a=ice-pwd:0123, a=ice-pwd:, ice-pwd 22 to 256",
        "a=ice-pwd, a=other, lacks a=ice-pwd",
        "actpass, holdconn, a=setup must be",
        "a=mid:data, a=mid:da\"ta, not a token",
        "a=mid:data, a=sctp-port:65536, a=sctp-port must be",
        "50000 typ, typ, an ICE candidate must have the form",
    })
    void an_unusable_description_is_refused_with_the_reason(String part, String replacement, String reason) {
        assertThatThrownBy(() -> SessionDescription.parse(OFFER.replace(part, replacement)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
