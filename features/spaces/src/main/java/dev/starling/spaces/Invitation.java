package dev.starling.spaces;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An invitation that this device has just made. Its secret is in this object only, and is not stored. This class is thread-safe. */
public final class Invitation {
    private static final Duration CODE_TIMEOUT = Duration.ofMinutes(1);

    /**
     * An invitation that can still be used, as every member sees it.
     *
     * @param id what {@link Space#withdraw} takes
     * @param role the role of its guests, or empty if they become further devices of the inviting person
     * @param usesLeft how many more devices can join
     */
    public record Open(String id, String name, Optional<Role> role, int usesLeft, Instant expires) {}

    private final SpaceDriver driver;
    private final Link link;

    Invitation(SpaceDriver driver, Link link) {
        this.driver = driver;
        this.link = link;
    }

    /** Returns the id for {@link Space#withdraw}. */
    public String id() {
        return link.invitation().hex();
    }

    /**
     * Returns the link for {@link Spaces#join}. Any member or keeper that the link names redeems it, also while this device is offline. Any peer that
     * reads the link can use it, so send it over a private channel.
     */
    public String link() {
        return link.text();
    }

    /**
     * Returns a new short code for one guest, such as {@code 7-guitarist-revenge}, and blocks until the seed has issued it. It works while this
     * peer runs, for one attempt. Both peers need the same seed.
     *
     * @throws PeerException if this peer has no seed with a mailbox server, or cannot reach it
     */
    public String code() {
        Pending<String> code = driver.host().pending();
        Pending<String> exchange = Codes.offer(driver.peer(), link.text(), code);
        driver.onEnd(exchange::cancel);
        return code.await(CODE_TIMEOUT).orElseThrow(() -> {
            exchange.cancel();
            return new PeerException(PeerException.Code.TIMEOUT, "the seed has not issued a code; use a link");
        });
    }
}
