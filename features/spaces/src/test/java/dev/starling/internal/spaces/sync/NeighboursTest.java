package dev.starling.internal.spaces.sync;

import static dev.starling.spaces.Role.READER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Act;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NeighboursTest {
    @Test
    void a_device_calls_few_of_the_members_that_join_while_it_is_online() {
        Device ann = Device.founder("ann");
        Device.Link link = ann.invite(Optional.of(READER), 100);
        Neighbours neighbours = new Neighbours(ann.key(), new SplittableRandom(1));
        Set<Bytes> linked = new HashSet<>();

        for (int i = 0; i < 100; i++) {
            ann.replica.addOwn(List.of(Act.join(Device.identityOf("guest " + i), link.invitation(), link.key(), 0)));
            linked.addAll(neighbours.due(ann.replica.roster(), linked, /* nowNs= */ 0));
        }

        // These are the first seven, and each later one that is nearer to one of three places: 7 + 3 ln(100 / 7) = 15
        // on average.
        assertThat(linked).hasSizeBetween(7, 25);
    }
}
