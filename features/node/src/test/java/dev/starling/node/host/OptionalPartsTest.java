package dev.starling.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OptionalPartsTest {
    @Test
    @Tag("system")
    void a_part_that_hangs_holds_up_nothing_and_is_closed_if_it_starts_too_late() {
        CompletableFuture<Subscription> disk = new CompletableFuture<>();
        try (OptionalParts parts = new OptionalParts()) {
            assertThat(parts.start(List.of(new OptionalParts.Part("the inbox", 1, disk::join))))
                    .singleElement()
                    .asString()
                    .contains("still starting");
        }
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        disk.complete((Registration) () -> closed.complete(true));
        assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
    }
}
