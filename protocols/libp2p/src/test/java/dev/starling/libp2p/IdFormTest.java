package dev.starling.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import dev.starling.internal.libp2p.gossipsub.GossipMessages;
import dev.starling.internal.libp2p.gossipsub.IdForm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same id as three implementations write it. */
class IdFormTest {
    private static final Bytes NUMBER = Bytes.fromHex("18d1f1c2a3b4c5d6");
    /** The key of the vectors in peer-ids.md. */
    private static final PublicKey ED25519 =
            PublicKey.ed25519(Bytes.fromHex("1ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e"));

    private static GossipMessage by(PublicKey key) {
        return GossipMessages.signed(
                "news", Bytes.EMPTY, key.peerId().bytes(), NUMBER, Bytes.of(new byte[64]), key.encoded());
    }

    @Test
    void each_implementation_has_its_own() {
        GossipMessage message = by(ED25519);
        Bytes id = MessageIds.DEFAULT.of(message);

        assertThat(id.hex())
                .isEqualTo(
                        "0024" + "080112201ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e" + NUMBER);
        assertThat(IdForm.PUBLIC_KEY.write(id, message).hex())
                .isEqualTo("080112201ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e" + NUMBER);
        assertThat(IdForm.TEXT.write(id, message).text())
                .isEqualTo("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq" + "1788476345315280342");
    }

    @ParameterizedTest
    @EnumSource(IdForm.class)
    void whatever_the_form_it_is_the_same_message(IdForm form) {
        PublicKey hashed = new PublicKey(KeyType.RSA, Bytes.of(new byte[270]));
        for (PublicKey key : List.of(ED25519, hashed)) {
            GossipMessage message = by(key);
            Bytes id = MessageIds.DEFAULT.of(message);
            assertThat(IdForm.read(form.write(id, message))).isEqualTo(id);
            assertThat(IdForm.detect(form.write(id, message))).isEqualTo(form);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "0801",
                "08011220aabbccddeeff00112233",
                "3132443341414141414141",
                "516d3131313131313131"
            })
    void what_is_no_such_id_stays_as_it_is(String hex) {
        assertThat(IdForm.read(Bytes.fromHex(hex))).isEqualTo(Bytes.fromHex(hex));
    }

    @Test
    void the_form_follows_from_the_program() {
        assertThat(IdForm.ofAgent("js-libp2p/3.3.5 node/22")).isEqualTo(IdForm.PUBLIC_KEY);
        assertThat(IdForm.ofAgent("rust-libp2p/0.47.0")).isEqualTo(IdForm.TEXT);
        assertThat(IdForm.ofAgent("kubo/0.40.0")).isEqualTo(IdForm.PEER_ID);
        assertThat(PeerId.parse("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"))
                .isEqualTo(ED25519.peerId());
    }
}
