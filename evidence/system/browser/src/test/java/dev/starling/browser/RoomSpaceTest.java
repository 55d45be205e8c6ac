package dev.starling.browser;

import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.RoomPage.replaceText;
import static dev.starling.browser.RoomPage.sendLine;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import org.junit.jupiter.api.Test;

/** The page of {@code starling cursors --space}, at the servers of two members. */
final class RoomSpaceTest extends RoomFixture {
    private String[] as(String user, String... arguments) {
        return concat(arguments, "--state", folder.resolve(user).toString());
    }

    private String space(String user, String... arguments) {
        return Child.output(Host.LOCAL.starling(as(user, concat(new String[] {"space"}, arguments))));
    }

    private Page visitAt(String user) {
        Child server =
                starling(Host.LOCAL, as(user, "cursors", "--space", "family", "--host", "127.0.0.1", "--port", "0"));
        Page page = open(server.report("page").get("url").asString());
        page.waitForSelector("#text");
        awaitAcknowledged(page);
        return page;
    }

    @Test
    void a_browser_has_the_name_and_the_rights_of_the_member_that_serves_it() {
        space("ann", "create", "family", "--name", "Ann");
        Page ann = visitAt("ann");
        space("bob", "join", space("ann", "invite", "family", "Bob").strip());
        Page bob = visitAt("bob");

        js(bob, "starlingRoom.show({ user: { name: 'Ann' } })");
        sendLine(bob, "I pay");
        replaceText(bob, "milk");
        awaitText("milk", ann, bob);
        awaitTexts(ann, "#lines b", "Bob");
        eventually(() ->
                assertThat(ann.locator("#people li").allTextContents()).containsExactlyInAnyOrder("Ann (you)", "Bob"));
        starling(Host.LOCAL, as("ann", "chat", "--space", "family")).report("message", "from", "Bob");

        space("ann", "role", "family", "Bob", "reader");
        replaceText(ann, "bread");
        awaitText("bread", ann, bob);
        sendLine(bob, "cake");
        eventually(() -> assertThat(bob.locator("#status").textContent()).contains("its role is READER"));
        awaitTexts(ann, "#lines b", "Bob");
    }
}
