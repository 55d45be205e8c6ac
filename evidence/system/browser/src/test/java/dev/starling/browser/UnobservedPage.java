package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.CDPSession;
import dev.starling.testing.Eventually;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A Chromium window in a profile that Playwright does not know. For its own pages, Playwright has every WebSocket frame reported, which
 * takes longer than the frame's delivery.
 */
final class UnobservedPage implements AutoCloseable {
    private final CDPSession browser;
    private final JsonElement profile;
    private final JsonElement session;
    private final Deque<JsonNode> responses = new ArrayDeque<>();
    private int lastId;

    UnobservedPage(Browser chromium, String url, int width, int height) {
        browser = chromium.newBrowserCDPSession();
        profile = send("Target.createBrowserContext", Map.of()).get("browserContextId");
        JsonObject target = send(
                "Target.createTarget",
                Map.of("url", url, "width", width, "height", height, "browserContextId", profile, "newWindow", true));
        session = browser.send("Target.attachToTarget", target).get("sessionId");
        browser.on("Target.receivedMessageFromTarget", event -> {
            JsonNode message = Child.JSON.readTree(event.get("message").getAsString());
            if (message.has("id")) {
                responses.add(message);
            }
        });
    }

    private JsonObject send(String method, Map<String, ?> parameters) {
        return browser.send(method, new Gson().toJsonTree(parameters).getAsJsonObject());
    }

    JsonNode evaluate(String expression) {
        Map<String, ?> parameters = Map.of("expression", expression, "awaitPromise", true, "returnByValue", true);
        String message = Child.JSON.writeValueAsString(
                Map.of("id", ++lastId, "method", "Runtime.evaluate", "params", parameters));
        send("Target.sendMessageToTarget", Map.of("sessionId", session, "message", message));
        Eventually.holds(Environment.TIMEOUT, () -> {
            // Playwright dispatches events only during a call.
            browser.send("Browser.getVersion");
            return !responses.isEmpty();
        });
        JsonNode response = responses.remove();
        assertThat(response.has("error") || response.path("result").has("exceptionDetails"))
                .as("%s", response)
                .isFalse();
        return response.at("/result/result/value");
    }

    @Override
    public void close() {
        send("Target.disposeBrowserContext", Map.of("browserContextId", profile));
        browser.detach();
    }
}
