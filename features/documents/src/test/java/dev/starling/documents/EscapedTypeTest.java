package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.SharedMap;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EscapedTypeTest {
    @Test
    void an_edit_of_a_map_that_has_left_the_callback_takes_the_lock() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            OpenDocument open =
                    Documents.on(world.peer(options -> options.srp(false))).open("list", "secret");
            List<Boolean> locked = new ArrayList<>();
            SharedMap escaped = open.withLock(document -> {
                locked.add(Thread.holdsLock(document));
                document.map("items").observe(change -> locked.add(Thread.holdsLock(document)));
                return document.map("items");
            });

            escaped.set("bread", true);

            assertThat(locked).containsExactly(true, true);
        }
    }
}
