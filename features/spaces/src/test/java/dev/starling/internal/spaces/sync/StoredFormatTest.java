package dev.starling.internal.spaces.sync;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.keys.Names;
import dev.starling.spaces.Role;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The resource has the records of Bob's journal, one on each line. Users have such records, so it must never be regenerated. */
class StoredFormatTest {
    private static List<Bytes> records() throws IOException {
        try (InputStream in = StoredFormatTest.class.getResourceAsStream("format-1.txt")) {
            return new String(in.readAllBytes(), US_ASCII)
                    .lines()
                    .map(line -> Bytes.wrap(Base64.getDecoder().decode(line)))
                    .toList();
        }
    }

    @Test
    void format_1_opens_with_its_members_names_snapshots_commits_and_pins() throws IOException {
        Device bob = new Device("bob");

        bob.replica.restore(records());

        Roster roster = bob.replica.roster();
        assertThat(Body.class.getPermittedSubclasses())
                .allMatch(kind -> !roster.all(kind.asSubclass(Body.class)).isEmpty());
        assertThat(roster.seats())
                .extracting(Roster.Seat::role)
                .containsExactlyInAnyOrder(Role.ADMINISTRATOR, Role.WRITER, Role.KEEPER);
        assertThat(new Names(bob.replica.log(), roster, bob.replica.keyring()).ofSpace())
                .contains("Family");
        assertThat(bob.text()).isEqualTo("after bob eve ");
        assertThat(bob.replica.feeds().pins().all()).containsExactly(new Pin(Bytes.fromHex("01".repeat(32)), 1000));
        assertThat(bob.replica.dropped()).isZero();
    }

    @Test
    void the_signatures_of_format_1_are_valid_for_a_device_that_receives_them() throws IOException {
        Device bob = new Device("bob");
        bob.replica.restore(records());
        Device ann = new Device("ann");

        ann.takeAllOf(bob);
        ann.meet(bob);

        assertThat(ann.text()).isEqualTo("after bob eve ");
        Body.Revoke removal = (Body.Revoke) ann.lastAct(Body.Revoke.class).body();
        ann.administration.restoreCommits(removal.grants().getFirst().act());
        assertThat(ann.text()).isEqualTo("after bob eve late ");
    }
}
