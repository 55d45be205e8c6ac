package dev.starling.browser;

import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rooms over a TURN server and over a slow link. */
final class RoomNetworkTest extends RoomFixture {
    @Test
    void y_webrtc_uses_the_turn_server_that_the_peers_offer() throws IOException {
        starling(
                        Host.LOCAL,
                        "seed",
                        "--listen",
                        "127.0.0.1:0",
                        "--stun-listen",
                        "127.0.0.1:3478",
                        "--turn",
                        "--turn-user",
                        "ann:secret")
                .report("listening");
        String ice = "turn:ann:secret@127.0.0.1:3478";
        Site site = site();
        site.putPage("", bundle("pages/relayed.mjs", "--format=esm"));
        List<Server> peers = servers(2, "lobby", "--origin", site.origin(), "--ice", ice);
        Page ann = open(site.origin() + "/?at=" + peers.getFirst().origin());
        Page ben = open(site.origin() + "/?at=" + peers.getLast().origin());
        await(ann, "window.doc");
        js(ann, "doc.getText('t').insert(0, 'relayed')");
        awaitValue(ben, "doc.getText('t').toString()", "relayed");
        assertThat(js(ben, "[...new Set(await candidateTypes())]")).isEqualTo(List.of("relay"));
    }

    @Test
    void a_long_document_crosses_a_slow_link_in_both_directions_without_a_reconnection() throws IOException {
        Server peer = serve("den");
        TcpProxy slow = closeLater(TcpProxy.limited(100_000));
        slow.forwardTo(Host.LOCAL, peer.port());
        String write = "void " + DOCUMENT + ".getMap('files').set('a', new Uint8Array(1_600_000))";
        String countSockets = "window.sockets = 0; window.WebSocket = class extends WebSocket { number = ++sockets }";
        js(open(peer.url()), write);
        Page beside = open(peer.origin() + "/attic");
        Page downloading = open("http://127.0.0.1:" + slow.port() + "/den", countSockets);
        Page uploading = open("http://127.0.0.1:" + slow.port() + "/attic", countSockets);
        js(uploading, write);
        await(downloading, DOCUMENT + ".getMap('files').has('a')");
        await(beside, DOCUMENT + ".getMap('files').has('a')");
        assertThat(List.of(js(downloading, "sockets"), js(uploading, "sockets")))
                .containsOnly(1);
    }
}
