// From docs/tutorials/simulated-test.md
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

public class ShoppingListTest {
    @Test
    void edits_on_both_sides_of_a_partition_are_merged() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1).strict().loss(0.01)) {
            Seed seed = Seed.start(world);
            Peer ann = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));
            Peer ben = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));

            OpenDocument annsList = Documents.on(ann).open("shopping", "secret");
            OpenDocument bensList = Documents.on(ben).open("shopping", "secret");
            world.run(Duration.ofSeconds(10));

            world.partition(List.of(List.of(ann), List.of(ben, seed.peer())));
            annsList.edit(document -> document.map("items").set("bread", 1));
            bensList.edit(document -> document.map("items").set("milk", 2));
            world.run(Duration.ofSeconds(20));
            assertEquals(1, itemCount(annsList));

            world.heal();
            assertTrue(world.runUntil(
                    () -> itemCount(annsList) == 2 && itemCount(bensList) == 2, Duration.ofMinutes(5)));
        }
    }

    private static int itemCount(OpenDocument list) {
        return list.withLock(document -> document.map("items").toMap().size());
    }
}
