package dev.starling.internal.quic.crypto;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class QuicProtectionTest {
    private static final Bytes ID = Bytes.fromHex("8394c8f03e515708");
    private static final Bytes SECRET =
            Bytes.fromHex("9ac312a7f877468ebe69422748ad00a15443f18203a07d6060f688f30f21632b");

    private static Bytes protect(PacketKeys keys, long number, String headerHex, Bytes payload) {
        Bytes header = Bytes.fromHex(headerHex);
        byte[] packet = Bytes.concat(header, payload, Bytes.wrap(new byte[16])).toArray();
        keys.protect(number, packet, 0, header.length() - (packet[0] & 3) - 1, packet.length - 16);
        return Bytes.wrap(packet);
    }

    private static Optional<Bytes> unprotect(PacketKeys keys, byte[] packet) {
        PacketHeader header = new PacketHeader();
        byte[] plaintext = new byte[1500];
        if (!header.parse(packet, 0, packet.length)) {
            return Optional.empty();
        }
        int length = keys.decrypt(header, keys.unprotectHeader(header, -1), plaintext);
        return length < 0 ? Optional.empty() : Optional.of(Bytes.of(plaintext, 0, length));
    }

    @Test
    void the_client_initial_matches_the_rfc() {
        Bytes payload = Bytes.wrap(Arrays.copyOf(SamplePackets.CLIENT_FRAMES.toArray(), 1162));
        PacketKeys keys = PacketKeys.initial(ID, true);
        assertThat(protect(keys, 2, "c300000001088394c8f03e5157080000449e00000002", payload))
                .isEqualTo(SamplePackets.CLIENT_INITIAL);
        assertThat(unprotect(keys, SamplePackets.CLIENT_INITIAL.toArray())).contains(payload);
    }

    @Test
    void the_server_initial_matches_the_rfc() {
        PacketKeys keys = PacketKeys.initial(ID, false);
        assertThat(protect(keys, 1, "c1000000010008f067a5502a4262b50040750001", SamplePackets.SERVER_FRAMES))
                .isEqualTo(SamplePackets.SERVER_INITIAL);
        assertThat(unprotect(keys, SamplePackets.SERVER_INITIAL.toArray())).contains(SamplePackets.SERVER_FRAMES);
    }

    @Test
    void the_retry_matches_the_rfc() {
        WireWriter out = new WireWriter(100);
        RetryPacket.write(out, ID, Bytes.EMPTY, Bytes.fromHex("f067a5502a4262b5"), Bytes.utf8("token"));
        assertThat(out.toBytes()).isEqualTo(SamplePackets.RETRY);
        PacketHeader header = new PacketHeader();
        assertThat(header.parse(out.array(), 0, out.position())).isTrue();
        assertThat(RetryPacket.verify(header, ID)).isEqualTo(Bytes.utf8("token"));
        assertThat(RetryPacket.verify(header, ID.slice(0, 7))).isNull();
    }

    @Test
    void the_chacha20_packet_and_the_next_secret_match_the_rfc() {
        PacketKeys keys = new PacketKeys(CipherSuite.CHACHA20_POLY1305, SECRET.toArray());
        Bytes ping = Bytes.fromHex("01");
        assertThat(protect(keys, 654_360_564, "4200bff4", ping).hex())
                .isEqualTo("4cfe4189655e5cd55c41f69080575d7999c25a5bfb");
        PacketKeys next = new PacketKeys(
                CipherSuite.CHACHA20_POLY1305,
                Bytes.fromHex("1223504755036d556342ee9361d253421a826c9ecdf3c7148684b36b714881f9")
                        .toArray());
        assertThat(protect(keys.next(), 1, "42000001", ping).slice(4, 21))
                .isEqualTo(protect(next, 1, "42000001", ping).slice(4, 21));
    }

    @Test
    void no_bit_of_a_packet_can_be_changed_and_no_byte_removed() {
        PacketKeys keys = PacketKeys.initial(ID, false);
        for (int bit = 0; bit < 8 * SamplePackets.SERVER_INITIAL.length(); bit++) {
            byte[] packet = SamplePackets.SERVER_INITIAL.toArray();
            assertThat(unprotect(keys, Arrays.copyOf(packet, bit / 8))).isEmpty();
            packet[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(unprotect(keys, packet)).isEmpty();
        }
    }

    @Test
    void a_retry_token_is_bound_to_its_content_address_and_id() {
        Tokens tokens = new Tokens(SECRET, new SplittableRandom(1));
        Endpoint client = Endpoint.parse("192.0.2.1:7");
        Bytes retryId = Bytes.utf8("retry id");
        Bytes token = tokens.retryToken(client, retryId, ID, 5);
        assertThat(tokens.verifyRetry(token, client, retryId)).isEqualTo(new Tokens.Retry(ID, 5));
        assertThat(tokens.verifyRetry(token, Endpoint.parse("192.0.2.1:8"), retryId))
                .isNull();
        assertThat(tokens.verifyRetry(token, Endpoint.parse("192.0.2.2:7"), retryId))
                .isNull();
        assertThat(tokens.verifyRetry(token, client, ID)).isNull();
        for (int i = 0; i < token.length(); i++) {
            byte[] changed = token.toArray();
            changed[i]++;
            assertThat(tokens.verifyRetry(Bytes.wrap(changed), client, retryId)).isNull();
            assertThat(tokens.verifyRetry(token.slice(0, i), client, retryId)).isNull();
        }
    }

    private static PacketKeys phase(int phase) {
        return phase == 0
                ? new PacketKeys(CipherSuite.AES_128_GCM, SECRET.toArray())
                : phase(phase - 1).next();
    }

    private static ConnectionKeys connectionKeys() {
        ConnectionKeys keys = new ConnectionKeys(new AeadLimits(1, 4, 2));
        keys.installRead(Space.APPLICATION, phase(0));
        keys.installWrite(Space.APPLICATION, phase(0));
        return keys;
    }

    private static boolean accepts(ConnectionKeys keys, int phase, int number) throws TransportException {
        byte[] packet = protect(
                        phase(phase), number, "%02x%s%02x".formatted(0x40 + phase % 2 * 4, ID.hex(), number), ID)
                .toArray();
        PacketHeader header = new PacketHeader();
        header.parse(packet, 0, packet.length);
        return keys.decrypt(
                        Space.APPLICATION, header, keys.unprotectHeader(Space.APPLICATION, header, -1), new byte[64], 0)
                > 0;
    }

    private static boolean sendsInPhase(ConnectionKeys keys, int phase, int number) {
        byte[] packet = new WireWriter(40).u8(0x40).bytes(ID).u8(number).array();
        keys.protect(Space.APPLICATION, number, packet, 0, 9, 24);
        return unprotect(phase(phase), packet).isPresent();
    }

    @Test
    void old_keys_serve_only_older_packets_for_three_probe_timeouts() throws TransportException {
        ConnectionKeys keys = connectionKeys();
        assertThat(accepts(keys, 1, 10)).isTrue();
        assertThat(sendsInPhase(keys, 1, 0)).isTrue();
        assertThat(accepts(keys, 0, 9)).isTrue();
        assertThat(accepts(keys, 0, 11)).isFalse();
        keys.maintain(true, -1, SECOND, 3 * SECOND);
        assertThat(accepts(keys, 0, 8)).isFalse();
    }

    @Test
    void an_update_needs_a_confirmed_handshake_and_an_acknowledgment() throws TransportException {
        ConnectionKeys keys = connectionKeys();
        assertThat(sendsInPhase(keys, 0, 0)).isTrue();
        keys.maintain(false, 0, 1, SECOND);
        keys.maintain(true, -1, 1, SECOND);
        assertThat(sendsInPhase(keys, 0, 1)).isTrue();
        keys.maintain(true, 0, 1, SECOND);
        assertThat(sendsInPhase(keys, 1, 2)).isTrue();
        assertThat(accepts(keys, 0, 0)).isTrue();
        assertThat(accepts(keys, 1, 1)).isTrue();
        keys.maintain(true, 1, 1, SECOND);
        assertThat(sendsInPhase(keys, 1, 3)).isTrue();
    }

    @Test
    void an_update_that_is_out_of_order_or_premature_is_an_error() throws TransportException {
        ConnectionKeys keys = connectionKeys();
        accepts(keys, 0, 10);
        assertThatThrownBy(() -> accepts(keys, 1, 9)).hasFieldOrPropertyWithValue("code", 0x0eL);
        accepts(keys, 1, 11);
        assertThatThrownBy(() -> accepts(keys, 2, 12)).hasFieldOrPropertyWithValue("code", 0x0eL);
    }

    @Test
    void both_aead_limits_are_enforced() throws TransportException {
        ConnectionKeys keys = connectionKeys();
        assertThat(accepts(keys, 2, 0) || accepts(keys, 3, 1)).isFalse();
        assertThatThrownBy(() -> accepts(keys, 2, 2)).hasFieldOrPropertyWithValue("code", 0x0fL);
        for (int number = 0; number < 4; number++) {
            keys.maintain(true, -1, 1, SECOND);
            assertThat(sendsInPhase(keys, 0, number)).isTrue();
        }
        assertThatThrownBy(() -> keys.maintain(true, -1, 1, SECOND)).hasFieldOrPropertyWithValue("code", 0x0fL);
    }

    @Test
    void an_update_that_a_delayed_packet_shows_to_be_out_of_order_is_an_error() throws TransportException {
        ConnectionKeys keys = connectionKeys();
        assertThat(accepts(keys, 1, 12)).isTrue();
        assertThat(accepts(keys, 0, 10)).isTrue();
        assertThat(accepts(keys, 1, 11)).isTrue();
        assertThatThrownBy(() -> accepts(keys, 1, 9)).hasFieldOrPropertyWithValue("code", 0x0eL);
        ConnectionKeys others = connectionKeys();
        assertThat(accepts(others, 0, 10)).isTrue();
        assertThat(accepts(others, 1, 12)).isTrue();
        assertThatThrownBy(() -> accepts(others, 1, 9)).hasFieldOrPropertyWithValue("code", 0x0eL);
    }
}
