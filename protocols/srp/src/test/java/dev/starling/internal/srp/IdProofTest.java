package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.srp.peers.PingExtension;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A Starling peer's id is the hash of its key, and it shows that (§17). */
class IdProofTest {
    private static final long SECOND = 1000 * Lan.MS;

    private final Lan lan = new Lan(1);
    private final Lan.Node seed = lan.seedNode();
    private final Lan.Node owner = lan.node();

    private void ownerComes() {
        owner.command(new SrpCommand.AddBootstrap(seed.main));
        lan.run(5 * SECOND);
    }

    private Optional<Endpoint> holder() {
        return seed.machine.link(owner.id()).map(SrpMachine.Link::endpoint);
    }

    @Test
    void both_sides_prove_their_ids_and_a_reference_peer_is_taken_at_its_word() {
        ownerComes();
        Puppet reference = new Puppet(lan, 1).meet(seed);
        assertThat(seed.machine.isProven(owner.id())).isTrue();
        assertThat(owner.machine.isProven(seed.id())).isTrue();
        assertThat(seed.machine.isProven(reference.id)).isFalse();
    }

    @Test
    void who_has_taken_an_id_loses_it_as_soon_as_its_owner_comes() {
        Puppet thief = new Puppet(lan, 1, owner.id()).meet(seed);
        assertThat(holder()).contains(thief.at);
        ownerComes();
        assertThat(holder()).contains(owner.main);
    }

    @Test
    void the_id_of_a_peer_that_has_gone_is_not_given_to_somebody_without_its_key() {
        ownerComes();
        owner.dead = true;
        lan.run(120 * SECOND);
        Puppet thief = new Puppet(lan, 1, owner.id());
        thief.say(seed, thief.join());
        lan.run(5 * SECOND);
        assertThat(holder()).isEmpty();
        assertThat(seed.count("rejected.bad-id")).isEqualTo(1);
    }

    @Test
    void a_proof_holds_for_one_asker_one_ping_and_the_addresses_in_it() {
        Identity signer = owner.identity;
        PingExtension greeting = new PingExtension(0, 1, 0x0b000001, 0x0b000002);
        Bytes signature = greeting.sign(signer, seed.id(), "0123456789ab");
        Bytes key = signer.publicKey();
        assertThat(greeting.isSigned(owner.id(), key, signature, seed.id(), "0123456789ab"))
                .isTrue();
        assertThat(greeting.isSigned(owner.id(), key, signature, seed.id(), "0123456789ac"))
                .isFalse();
        assertThat(greeting.isSigned(owner.id(), key, signature, owner.id(), "0123456789ab"))
                .isFalse();
        assertThat(new PingExtension(0, 1, 0x0b000001, 0x0c000001)
                        .isSigned(owner.id(), key, signature, seed.id(), "0123456789ab"))
                .isFalse();
        Identity other = Identity.generate(new SplittableRandom(9));
        assertThat(greeting.isSigned(
                        owner.id(),
                        other.publicKey(),
                        greeting.sign(other, seed.id(), "0123456789ab"),
                        seed.id(),
                        "0123456789ab"))
                .isFalse();
    }

    @Test
    void a_proof_that_somebody_has_passed_on_shows_the_wrong_places() {
        IpAddress between = IpAddress.parse("12.0.0.1");
        IpAddress asker = seed.main.ip();
        int own = owner.main.ip().ipv4();
        assertThat(new PingExtension(0, 1, asker.ipv4(), own).isAddressBound(owner.main.ip(), IpAddress.ANY))
                .isTrue();
        assertThat(new PingExtension(0, 1, asker.ipv4(), 0).isAddressBound(owner.main.ip(), asker))
                .isTrue();
        assertThat(new PingExtension(0, 1, between.ipv4(), own).isAddressBound(between, asker))
                .isFalse();
    }
}
