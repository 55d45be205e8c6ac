package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A visitor reaches the host's room, or is told why not. */
final class RoomAddressTest extends RoomFixture {
    /** Replaces a tab, because a navigation in which only the fragment differs loads nothing. */
    private Page reopen(Page page, String url) {
        page.close();
        return open(url, PHONE);
    }

    private static void enter(Page page, String password) {
        page.waitForSelector("#locked[open]");
        page.fill("#password", password);
        page.press("#password", "Enter");
    }

    @Test
    @Tag("quick")
    void the_bare_address_is_the_hosts_room_and_a_near_miss_links_to_it() {
        Server peer = serve("our kitchen");
        Page ann = open(peer.url());
        Page ben = open(peer.origin() + "/", PHONE);
        awaitPeople(2, ben);
        ben.waitForSelector("#text");
        assertThat(js(ben, "location.href")).isEqualTo(peer.url());
        assertThat(ben.isVisible("#whereabouts")).isFalse();
        for (String miss : List.of("/Our%20Kitchen", "/our%20kitchen/", "/our%20kitchen#x")) {
            ben = reopen(ben, peer.origin() + miss);
            sees(ben, "#whereabouts", "separate room");
            assertThat(js(ben, "document.querySelector('#whereabouts a').href")).isEqualTo(peer.url());
        }
        screenshot(ben, "room-elsewhere");
        ben.click("#whereabouts a");
        awaitPeople(2, ben, ann);
    }

    @Test
    void an_invitation_works_when_it_is_opened_in_the_same_tab_or_pasted() {
        Server peer = serve("team", "--secret-file", secretFile("sé cret+1"));
        Page ann = open(peer.url());
        Page ben = open(peer.origin() + "/team#s%C3%A9%20cret%2", PHONE);
        ben.waitForSelector("#locked[open]");
        sees(ben, "#locked", "That is not the password", "ask the host");
        assertThat(ben.textContent("#error")).isEmpty();
        screenshot(ben, "room-locked");
        js(ben, "void (location.href = arg)", peer.url());
        awaitPeople(2, ben, ann);

        for (String pasted : List.of(peer.url(), "Join us (" + peer.url() + ").", " sé cret+1 ")) {
            ben = reopen(ben, peer.origin() + "/");
            enter(ben, pasted);
            awaitValue(ben, "starlingRoom.connected && starlingRoom.people.size > 1 && location.href", peer.url());
        }
        ben = reopen(ben, peer.origin() + "/Team");
        enter(ben, peer.url());
        awaitValue(ben, "starlingRoom.connected && starlingRoom.people.size > 1 && location.href", peer.url());
        ben = reopen(ben, peer.url() + ".");
        awaitValue(ben, "starlingRoom.connected && starlingRoom.people.size > 1 && location.href", peer.url());
    }

    @Test
    void a_visitor_of_a_restarted_peer_that_has_lost_the_others_is_led_to_them() {
        List<Server> peers = servers(2, "kitchen");
        Page ann = open(peers.getFirst().url(), PHONE);
        Page ben = open(peers.getLast().url());
        ann.waitForSelector("#text");
        awaitPeople(2, ann, ben);
        awaitValue(ann, "starlingRoom.doors.length", 2);
        peers.getFirst().process().kill();
        awaitValue(
                ann,
                "starlingRoom.connected && starlingRoom.server",
                peers.getLast().origin());
        serveAt(peers.getFirst().port(), "kitchen");
        ann.reload();
        sees(ann, "#whereabouts", "You are alone here");
        ann.click("#whereabouts a");
        awaitValue(
                ann,
                "starlingRoom.people.size > 1 && location.href",
                peers.getLast().url());
    }

    @Test
    void a_restarted_peer_of_a_stored_room_finds_the_other_one_again() {
        String[] command = {"cursors", "cellar", "--open", "--host", "127.0.0.1", "--port"};
        Child first = starling(Host.LOCAL, concat(command, "8801"));
        String address = first.report("page").get("peer").asString();
        starling(Host.LOCAL, concat(command, "8802", "--bootstrap", address)).report("page");
        Page ann = open("http://127.0.0.1:8801/cellar");
        Page ben = open("http://127.0.0.1:8802/cellar");
        awaitPeople(2, ann, ben);
        ann.close();
        first.terminate();
        RoomPage.awaitAlone(ben);
        starling(Host.LOCAL, concat(command, "8801")).report("page");
        awaitPeople(2, open("http://127.0.0.1:8801/cellar"), ben);
    }

    @Test
    void a_page_that_a_running_peer_refuses_links_to_that_peer_even_with_unsent_edits() {
        List<Server> peers = servers(2, "kitchen");
        Page ann = visit(peers.getFirst(), "Ann", PHONE);
        awaitValue(ann, "starlingRoom.doors.length", 2);
        awaitAcknowledged(ann);
        peers.forEach(peer -> peer.process().kill());
        Server survivor = serveAt(peers.getLast().port(), "kitchen");
        ann.fill("#text", "late");
        sees(ann, "#status", "not sent yet", "does not accept this page");
        assertThat(ann.getAttribute("#status a[target=_blank]", "href")).isEqualTo(survivor.url());
        screenshot(ann, "room-refused");
    }

    @Test
    void a_page_links_to_an_https_peer_that_it_cannot_reach_by_itself() {
        Server first = serve("kitchen");
        // To a script, a certificate that the browser has not accepted looks like this closed port.
        Server second = serve("kitchen", "--bootstrap", first.address(), "--public-url", "https://127.0.0.1:8809");
        Page ann = visit(first, "Ann", PHONE);
        awaitValue(ann, "starlingRoom.doors.length", 2);
        first.process().kill();
        ann.fill("#text", "late");
        sees(ann, "#status", "not sent yet", "may still be running");
        assertThat(ann.getAttribute("#status a[target=_blank]", "href")).isEqualTo(second.url());
    }

    @Test
    void at_a_server_without_a_home_room_the_first_visitor_of_a_room_is_told_that_it_is_new() {
        Server peer = serve("kitchen");
        String withoutHome =
                "new MutationObserver(() => document.documentElement?.removeAttribute('data-home')).observe(document, { childList: true })";
        Page ann = open(peer.url(), withoutHome);
        sees(ann, "#whereabouts", "This room is new");
        open(peer.url());
        RoomPage.awaitCount(ann, "#whereabouts:visible", 0);
    }
}
