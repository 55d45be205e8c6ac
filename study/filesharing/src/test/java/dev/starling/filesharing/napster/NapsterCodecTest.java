package dev.starling.filesharing.napster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.filesharing.napster.NapsterMessage.Condition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages as they are on the wire. */
class NapsterCodecTest {
    private static final NapsterMessage.Tune TUNE = new NapsterMessage.Tune(
            "C:\\Music\\A song.mp3", "d41d8cd98f00b204e9800998ecf8427e", 3_000_000, 128, 44_100, 187);

    private static void isWire(NapsterMessage message, int type, String text) {
        Bytes wire = NapsterCodec.encode(message);
        assertThat(wire.slice(4, wire.length()).text()).isEqualTo(text);
        assertThat(wire.at(0)).isEqualTo((byte) text.length());
        assertThat(wire.at(1)).isZero();
        assertThat((wire.at(2) & 0xff) + 256 * wire.at(3)).isEqualTo(type).isEqualTo(NapsterCodec.typeOf(message));
        assertThat(NapsterCodec.read(ByteBuffer.wrap(wire.toArray()))).isEqualTo(message);
    }

    @Test
    void messages_are_what_opennap_speaks() {
        IpAddress ip = IpAddress.parse("81.2.3.4");
        isWire(new NapsterMessage.Login("me", "secret", 6699, "nap v1.0", 9), 2, "me secret 6699 \"nap v1.0\" 9");
        isWire(new NapsterMessage.LoginAccepted("a@b"), 3, "a@b");
        String tune = "\"C:\\Music\\A song.mp3\" d41d8cd98f00b204e9800998ecf8427e 3000000 128 44100 187";
        isWire(new NapsterMessage.Share(TUNE), 100, tune);
        isWire(new NapsterMessage.Unshare("C:\\My Music\\A song.mp3"), 102, "C:\\My Music\\A song.mp3");
        isWire(new NapsterMessage.Result(TUNE, "you", ip, 8), 201, tune + " you 67306065 8");
        isWire(new NapsterMessage.SearchEnd(), 202, "");
        isWire(new NapsterMessage.Download("you", "A song.mp3"), 203, "you \"A song.mp3\"");
        isWire(
                new NapsterMessage.DownloadAccepted("you", ip, 6699, "A song.mp3", "0".repeat(32), 8),
                204,
                "you 67306065 6699 \"A song.mp3\" " + "0".repeat(32) + " 8");
        isWire(new NapsterMessage.Statistics(10, 200, 3), 214, "10 200 3");
        isWire(new NapsterMessage.Refused("no"), 404, "no");
        isWire(new NapsterMessage.UploadAsked("me", "A song.mp3", 7), 607, "me \"A song.mp3\" 7");
        isWire(new NapsterMessage.Other(214, ""), 214, "");
        isWire(new NapsterMessage.Other(621, "hello"), 621, "hello");
    }

    @Test
    void a_name_in_the_letters_of_an_old_machine_is_the_same_bytes_again() {
        byte[] text = "you \"Blüte – ä.mp3\"".getBytes(Charset.forName("windows-1252"));
        ByteBuffer wire = ByteBuffer.allocate(4 + text.length).order(ByteOrder.LITTLE_ENDIAN);
        wire.putShort((short) text.length).putShort((short) 203).put(text).flip();
        NapsterMessage.Download asked = (NapsterMessage.Download) NapsterCodec.read(wire.duplicate());
        assertThat(NapsterCodec.encode(asked).toArray()).isEqualTo(wire.array());
        assertThat(NapsterCodec.readable(asked.file())).startsWith("Blüte ").endsWith(" ä.mp3");
        assertThat(NapsterCodec.text("Blüte 🎵".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("Blüte 🎵");
    }

    @Test
    void a_search_has_words_a_limit_and_conditions() {
        isWire(
                new NapsterMessage.Search(
                        "a song",
                        50,
                        List.of(new Condition(Condition.Field.BITRATE, Condition.Comparison.AT_LEAST, 128))),
                200,
                "FILENAME CONTAINS \"a song\" MAX_RESULTS 50 BITRATE \"AT LEAST\" \"128\"");
        isWire(
                new NapsterMessage.Search("a song", 50, List.of(), true),
                200,
                "FILENAME CONTAINS \"a song\" MAX_RESULTS 50 WMA-FILE");
        String split = "FILENAME CONTAINS \"a\" MAX_RESULTS 5 FILENAME CONTAINS \"song\"";
        assertThat(NapsterCodec.read(wire(200, split))).isEqualTo(new NapsterMessage.Search("a song", 5, List.of()));
        assertThat(NapsterCodec.read(
                        wire(200, "MAX_RESULTS 9 FILENAME CONTAINS \"a\" LINESPEED \"EQUAL TO\" 10 LOCAL_ONLY")))
                .isEqualTo(new NapsterMessage.Search(
                        "a", 9, List.of(new Condition(Condition.Field.LINESPEED, Condition.Comparison.EQUAL_TO, 10))));
    }

    private static ByteBuffer wire(int type, String text) {
        return ByteBuffer.wrap(Bytes.concat(
                        Bytes.of((byte) text.length(), (byte) 0, (byte) type, (byte) (type >> 8)), Bytes.utf8(text))
                .toArray());
    }

    @Test
    void what_older_and_newer_clients_write_is_read_too() {
        assertThat(NapsterCodec.read(wire(102, "\"A song.mp3\""))).isEqualTo(new NapsterMessage.Unshare("A song.mp3"));
        assertThat(NapsterCodec.read(wire(6, "me secret 6699 \"nap\" 3 me@home.example")))
                .as("a first login")
                .isEqualTo(new NapsterMessage.Login("me", "secret", 6699, "nap", 3));
        assertThat(NapsterCodec.read(wire(607, "me \"A song.mp3\"")))
                .isEqualTo(new NapsterMessage.UploadAsked("me", "A song.mp3", 0));
    }

    @Test
    void a_text_that_its_type_does_not_fit_is_kept_as_it_came_and_half_a_message_waits() {
        for (String bad : List.of("me secret 70000 \"nap\" 1", "me secret 1 \"nap 1", "me", "")) {
            byte[] wire = wire(2, bad).array();
            assertThat(NapsterCodec.read(ByteBuffer.wrap(wire))).isEqualTo(new NapsterMessage.Other(2, bad));
            assertThat(NapsterCodec.read(ByteBuffer.wrap(wire, 0, Math.max(0, wire.length - 1))))
                    .isNull();
        }
        assertThatThrownBy(() -> NapsterCodec.read(ByteBuffer.wrap(new byte[] {1, 8, 0, 0})))
                .hasMessageContaining("2049");
        assertThatThrownBy(() -> NapsterCodec.encode(new NapsterMessage.Unshare("a\"b")))
                .hasMessageContaining("quote");
        assertThatThrownBy(() -> NapsterCodec.encode(new NapsterMessage.Download("a b", "c")))
                .hasMessageContaining("spaces");
        assertThatThrownBy(() -> NapsterCodec.encode(new NapsterMessage.Refused("x".repeat(2049))))
                .hasMessageContaining("2049");
    }
}
