package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The exchange of a browser's ticket for the access token. */
class LaunchTicketTest {
    private long nowNs;
    private final LaunchTicket ticket = new LaunchTicket("the-secret", () -> nowNs);
    private final Site site = ticket.addTo(request -> WebAnswer.error(404, "no such page"));

    private String issue() {
        return ticket.issueUrl(8700).replace("http://localhost:8700/#ticket=", "");
    }

    private String redeem(String given) {
        WebAnswer.Content response = (WebAnswer.Content)
                site.answer(new WebRequest("POST", "/ticket", Map.of(), "{\"ticket\":\"" + given + "\"}"));
        return response.status() + " " + new String(response.body(), UTF_8);
    }

    @Test
    void only_the_issued_ticket_yields_the_token_and_only_once() {
        assertThat(redeem("none yet")).startsWith("401");
        String issued = issue();
        assertThat(redeem("wrong")).startsWith("401");
        assertThat(redeem("\"")).startsWith("400");
        assertThat(redeem(issued)).isEqualTo("200 {\"token\":\"the-secret\"}");
        assertThat(redeem(issued)).startsWith("401").doesNotContain("the-secret");
    }

    @Test
    void the_lifetime_begins_when_the_ticket_is_issued() {
        nowNs += 10 * LaunchTicket.LIFETIME.toNanos();
        String issued = issue();
        nowNs += LaunchTicket.LIFETIME.toNanos();
        assertThat(redeem(issued)).startsWith("200");
    }

    @Test
    void an_unused_ticket_expires() {
        String issued = issue();
        nowNs += LaunchTicket.LIFETIME.toNanos() + 1;
        assertThat(redeem(issued)).startsWith("401");
    }
}
