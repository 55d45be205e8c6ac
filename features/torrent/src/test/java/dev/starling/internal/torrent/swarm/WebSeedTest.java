package dev.starling.internal.torrent.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** BEP 19: a swarm of one machine and a web server. */
class WebSeedTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int PIECE = 64 << 10;
    private static final int WEB = 1;

    private final SplittableRandom random = new SplittableRandom(3);
    private final Map<String, byte[]> server = new TreeMap<>();
    private final List<WebSeed.Output.Fetch> fetched = new ArrayList<>();
    private final ArrayDeque<Runnable> next = new ArrayDeque<>();
    private long nowNs = SECOND;
    private boolean broken;
    private boolean givenUp;
    private TorrentMachine machine = new TorrentMachine(TorrentConfig.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);
    private WebSeed web = new WebSeed(torrent(Map.of("length", Bencode.number(1)), 1), "");
    private byte[] got = {};

    private byte[] file(String address, int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        server.put(address, content);
        return content;
    }

    private static byte[] entry(String name, int bytes, boolean padding) {
        Map<String, byte[]> file = new TreeMap<>();
        file.put("length", Bencode.number(bytes));
        file.put(
                "path",
                Bencode.list(Arrays.stream(name.split("/")).map(Bencode::text).toList()));
        if (padding) {
            file.put("attr", Bencode.text("p"));
        }
        return Bencode.table(file);
    }

    private static Metainfo torrent(Map<String, byte[]> files, int bytes) {
        Map<String, byte[]> info = new TreeMap<>(files);
        info.put("name", Bencode.text("a film"));
        info.put("piece length", Bencode.number(PIECE));
        info.put("pieces", Bencode.bytes(new byte[20 * Math.ceilDiv(bytes, PIECE)]));
        return Metainfo.ofInfo(Bytes.wrap(Bencode.table(info)), List.of());
    }

    private void begin(Metainfo torrent, String address) {
        machine = new TorrentMachine(TorrentConfig.DEFAULT, torrent.infoHash(), Bytes.wrap(new byte[20]));
        web = new WebSeed(torrent, address);
        got = new byte[(int) torrent.bytes()];
        give(new TorrentInput.Opened(torrent, new BitSet()));
        give(new TorrentInput.Linked(WEB, Endpoint.parse("0.0.0.0:0"), false, web.handshake()));
        tell(new WebSeed.Input.Start());
    }

    private void give(TorrentInput input) {
        machine.handle(input, new TestEnv<TorrentOutput>(nowNs, this::perform, random));
    }

    private void tell(WebSeed.Input input) {
        web.handle(input, new TestEnv<WebSeed.Output>(nowNs, this::perform, random));
    }

    private void perform(TorrentOutput output) {
        switch (output) {
            case TorrentOutput.Send out -> next.add(() -> tell(new WebSeed.Input.Said(out.message())));
            case TorrentOutput.Write(WireMessage.Data data) ->
                System.arraycopy(data.bytes(), data.offset(), got, data.piece() * PIECE + data.begin(), data.length());
            case TorrentOutput.Check out -> next.add(() -> give(new TorrentInput.Checked(out.piece(), true)));
            default -> {}
        }
    }

    private void perform(WebSeed.Output output) {
        switch (output) {
            case WebSeed.Output.Say say -> next.add(() -> give(new TorrentInput.Received(WEB, say.message())));
            case WebSeed.Output.GiveUp unused -> givenUp = true;
            case WebSeed.Output.Fetch fetch -> {
                fetched.add(fetch);
                byte[] content = server.get(fetch.address());
                int from = (int) fetch.begin();
                next.add(() -> tell(
                        broken || content == null
                                ? new WebSeed.Input.Failed()
                                : new WebSeed.Input.Fetched(Arrays.copyOfRange(content, from, from + fetch.bytes()))));
            }
        }
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            while (!next.isEmpty()) {
                next.remove().run();
            }
            nowNs += SECOND;
            give(new TorrentInput.Tick());
            if (web.deadlineNs() <= nowNs) {
                tell(new WebSeed.Input.Tick());
            }
        }
    }

    @Test
    void a_file_comes_from_a_server_in_order_and_in_requests_that_span_pieces() {
        byte[] film = file("http://mirror.example/a%20film", 200 * PIECE + 5);
        begin(torrent(Map.of("length", Bencode.number(film.length)), film.length), "http://mirror.example/");
        run(5);

        assertThat(got).isEqualTo(film);
        assertThat(fetched)
                .hasSizeLessThan(40)
                .extracting(WebSeed.Output.Fetch::begin)
                .isSorted();
        assertThat(fetched.stream().mapToInt(WebSeed.Output.Fetch::bytes).sum()).isEqualTo(film.length);
    }

    @Test
    void files_of_a_folder_are_below_its_name_and_what_only_fills_is_nowhere() {
        byte[] one = file("http://mirror.example/pub/a%20film/1/first", PIECE + 100);
        byte[] two = file("http://mirror.example/pub/a%20film/second", 30);
        int padding = PIECE - 100;
        List<byte[]> files = List.of(
                entry("1/first", one.length, false), entry(".pad/1", padding, true), entry("second", 30, false));
        begin(torrent(Map.of("files", Bencode.list(files)), 2 * PIECE + 30), "http://mirror.example/pub");
        run(5);

        assertThat(Arrays.copyOf(got, one.length)).isEqualTo(one);
        assertThat(Arrays.copyOfRange(got, 2 * PIECE, got.length)).isEqualTo(two);
        assertThat(fetched).extracting(WebSeed.Output.Fetch::address).hasSameElementsAs(server.keySet());
    }

    @Test
    void a_server_that_fails_is_asked_more_and_more_seldom_and_given_up() {
        byte[] film = file("http://mirror.example/film", 4 * PIECE);
        begin(torrent(Map.of("length", Bencode.number(film.length)), film.length), "http://mirror.example/film");
        broken = true;
        run(60);
        assertThat(fetched).hasSize(2);
        broken = false;
        run(60);
        assertThat(got).isEqualTo(film);

        fetched.clear();
        begin(torrent(Map.of("length", Bencode.number(film.length)), film.length), "http://mirror.example/other");
        run(1_000);
        assertThat(givenUp).isTrue();
        assertThat(fetched).hasSize(6);
    }

    @Test
    void the_url_for_a_folder_with_one_file_may_name_that_file() {
        byte[] only = file("http://mirror.example/pub/only.bin", 30);
        List<byte[]> files = List.of(entry("1/only.bin", only.length, false));
        begin(torrent(Map.of("files", Bencode.list(files)), only.length), "http://mirror.example/pub/only.bin");
        run(5);

        assertThat(got).isEqualTo(only);
    }
}
