package dev.starling.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.SignedEnvelope;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A delegation is valid only for the caller and the server that it names. */
@NullMarked
class AccessRequestTest {
    private final Identity user = Identity.generate(new SecureRandom());
    private final Identity other = Identity.generate(new SecureRandom());
    private final PeerId caller = Identity.generate(new SecureRandom()).peerId();
    private final PeerId server = Identity.generate(new SecureRandom()).peerId();
    private final SignedEnvelope delegation = AccessRequest.delegate(user, caller, server);

    private static AccessRequest received(Optional<SignedEnvelope> envelope) {
        return AccessRequest.decode(new AccessRequest("ssh", envelope, List.of()).encode());
    }

    @Test
    void a_caller_without_a_delegation_acts_for_itself() {
        assertThat(received(Optional.empty()).principal(caller, server)).contains(caller);
    }

    @Test
    void a_delegation_cannot_be_replayed_by_another_caller_or_at_another_server() {
        AccessRequest request = received(Optional.of(delegation));
        assertThat(request.principal(caller, server)).contains(user.peerId());
        assertThat(request.principal(other.peerId(), server)).isEmpty();
        assertThat(request.principal(caller, other.peerId())).isEmpty();
    }

    @Test
    void a_delegation_that_another_key_has_signed_is_invalid() {
        SignedEnvelope forged = new SignedEnvelope(
                delegation.key(),
                delegation.payloadType(),
                delegation.payload(),
                AccessRequest.delegate(other, caller, server).signature());
        assertThat(received(Optional.of(forged)).principal(caller, server)).isEmpty();
    }
}
