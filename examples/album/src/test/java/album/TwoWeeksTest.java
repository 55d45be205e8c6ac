package album;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TwoWeeksTest {
    @Test
    void a_photo_waits_at_the_keeper_for_a_laptop_that_sleeps_for_two_weeks() throws IOException {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Seed seed = Seed.start(world);
            Peer phone = world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(seed.address()));
            Peer laptop = world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(seed.address()));
            Spaces keeper = Spaces.on(seed.peer()).keep(phone.peerId()::equals, 64 << 20);
            Space space = Spaces.on(phone).create("Album", "Ann");
            space.addKeeper("Box", Multiaddr.of(seed.peer().peerId()));
            Album anns = Album.open(space, world.random());
            Album bens = Album.open(Spaces.on(laptop).join(space.invite("Ben", Role.READER).link(), ofMinutes(1)), world.random());
            world.host(laptop).suspend(ofDays(14));

            byte[] content = new byte[5_000_000];
            world.random().nextBytes(content);
            String id = anns.post(Files.write(world.host(phone).folder().resolve("lake.jpg"), content));
            world.run(ofMinutes(1));
            phone.close();
            world.run(ofDays(14).plusMinutes(5));

            assertEquals(List.of("lake.jpg by Ann", "caption: "), bens.find(id).orElseThrow().lines());
            Path copy = world.host(laptop).folder().resolve("copy.jpg");
            bens.file(id).saveTo(copy);
            assertArrayEquals(content, Files.readAllBytes(copy));
            assertTrue(keeper.list().getFirst().documents().isEmpty());
        }
    }
}
