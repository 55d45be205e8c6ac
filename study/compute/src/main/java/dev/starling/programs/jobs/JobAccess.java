package dev.starling.programs.jobs;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.Spake2;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which submitters and volunteers work together. Both sides must make the same choice, because a volunteer sees a job's program and
 * inputs, and a submitter uses the volunteer's cores. Instances are immutable.
 *
 * <p>With a secret, each stream begins with SPAKE2. The secret never crosses the network, and a peer that lacks it can test one guess for each stream.
 */
public final class JobAccess {
    /** Works with every peer that makes the same choice. */
    public static final JobAccess OPEN = new JobAccess(null);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PROOF_BYTES = 32;

    private final @Nullable Bytes secret;

    private JobAccess(@Nullable Bytes secret) {
        this.secret = secret;
    }

    /**
     * Works only with the peers that have this secret.
     *
     * @throws IllegalArgumentException if it is empty
     */
    public static JobAccess withSecret(String secret) {
        if (secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "the secret of a job is empty; give one, or use JobAccess.OPEN to admit every peer");
        }
        return new JobAccess(Bytes.utf8(secret));
    }

    /** Returns the protocol id by which volunteers recognize a submitter. */
    String protocol() {
        return secret == null ? Jobs.PROTOCOL : "/starling/work/private/1.0.0";
    }

    /** Returns the topic on which submitters announce their jobs. */
    String topic() {
        return secret == null ? "starling-jobs" : "starling-private-jobs";
    }

    /**
     * Blocks until both sides of a new stream have proved that they know the secret, or returns false and resets it.
     *
     * @throws PeerException if the stream fails
     */
    boolean authenticate(ProtocolHost host, Stream stream, boolean asSubmitter) {
        if (secret == null) {
            return true;
        }
        Bytes own = host.identity().peerId().bytes();
        Bytes other = stream.connection().remote().bytes();
        // The peer ids bind the exchange to this connection, so a third peer cannot relay it.
        Bytes parties = Bytes.concat(Bytes.utf8("starling-job:"), asSubmitter ? own : other, asSubmitter ? other : own);
        Spake2 exchange = new Spake2(secret.toArray(), parties.toArray(), random(host));
        stream.timeout(TIMEOUT);
        stream.write(exchange.message());
        byte[] key = exchange.key(stream.readExactly(Spake2.MESSAGE_BYTES));
        if (key != null) {
            stream.write(Hashes.hmacSha256(key, own.toArray()));
            if (MessageDigest.isEqual(stream.readExactly(PROOF_BYTES), Hashes.hmacSha256(key, other.toArray()))) {
                stream.timeout(Duration.ZERO);
                return true;
            }
        }
        host.incrementCounter("work-wrong-secret");
        stream.reset();
        return false;
    }

    private static byte[] random(ProtocolHost host) {
        Pending<byte[]> drawn = host.pending();
        host.eventLoop().execute(() -> {
            byte[] bytes = new byte[Spake2.RANDOM_BYTES];
            host.eventLoop().random().nextBytes(bytes);
            drawn.complete(bytes);
        });
        return drawn.await(TIMEOUT)
                .orElseThrow(() -> new PeerException(PeerException.Code.CLOSED, "the peer is closed"));
    }

    boolean isSame(JobAccess other) {
        return Objects.equals(secret, other.secret);
    }
}
