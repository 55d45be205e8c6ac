package dev.starling.browser;

import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Page;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Unmodified npm packages use Starling as their only server. */
@Tag("quick")
final class RoomProvidersTest extends RoomFixture {
    @Test
    void quill_with_y_websocket_works_at_two_peers_beside_node() throws IOException {
        Site site = site();
        site.putPage("<div id=editor></div>", bundle("pages/quill.mjs", "--format=esm"));
        List<Server> peers = servers(2, "lobby", "--origin", site.origin());
        Page ann = open(site.origin() + "/?at=" + peers.getFirst().webSocketUrl());
        Page ben = open(site.origin() + "/?at=" + peers.getLast().webSocketUrl());
        await(ann, "provider.synced");
        await(ben, "provider.synced");
        ann.bringToFront();
        ann.click(".ql-editor");
        ann.locator(".ql-editor").pressSequentially("Hello from ");
        await(ben, "quill.getText().includes('Hello from')");
        js(ben, "{ quill.insertText(11, 'Quill', { bold: true }, 'user') }");

        Child node = node(Host.LOCAL, "yjs-peer.mjs", peers.getLast().webSocketUrl(), "the plan");
        eventually(() -> {
            JsonNode status = node.request("status", Map.of(), "status");
            assertThat(status.get("delta").toString())
                    .contains("{\"insert\":\"Quill\",\"attributes\":{\"bold\":true}}");
            assertThat(status.get("people").asInt()).isEqualTo(3);
        });
        awaitValue(ann, "provider.awareness.getStates().size", 3);
        node.send("leave", Map.of());
        awaitDeparture(ann, "provider.awareness.getStates().size", 2);
        String text = "doc.getText('quill').toString()";
        eventually(() -> assertThat(js(ann, text)).isEqualTo(js(ben, text)));
    }

    @Test
    void cursor_chat_with_y_webrtc_uses_the_signalling_of_two_peers() throws IOException {
        Site site = site();
        site.put("/cursor-chat.js", source("node_modules/cursor-chat/dist/cursor-chat.es.js"));
        site.put("/style.css", source("node_modules/cursor-chat/dist/style.css"));
        site.putPage("<link rel=stylesheet href=/style.css>" + CURSOR_CHAT_BODY, """
                import { initCursorChat } from '/cursor-chat.js';
                initCursorChat('den', { signallingServers: [new URL(location).searchParams.get('at')], color: '#123456' });""");
        // simple-peer uses public STUN servers by default, and cursor-chat has no option against that.
        String withoutStun = """
                window.RTCPeerConnection = class extends RTCPeerConnection {
                  constructor(config) { super({ ...config, iceServers: [] }); }
                };""";
        List<Server> peers = servers(2, "lobby", "--origin", site.origin());
        Page ann = open(site.origin() + "/?at=" + peers.getFirst().webSocketUrl(), withoutStun);
        Page ben = open(site.origin() + "/?at=" + peers.getLast().webSocketUrl(), withoutStun);
        awaitCursorChat(ann, ben);
        ann.keyboard().press("/");
        ann.keyboard().type("hi", new Keyboard.TypeOptions().setDelay(100));
        awaitValue(ben, "document.querySelector('.chat')?.textContent", "hi");
    }
}
