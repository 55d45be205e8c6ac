package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.cache.PacketCache;
import dev.starling.internal.srp.cache.PacketLifetime;
import dev.starling.internal.srp.group.ReplayWindow;
import dev.starling.internal.srp.group.StrictGroupCipher;
import dev.starling.internal.srp.group.StrictGroupCipher.Content;
import dev.starling.internal.srp.group.StrictGroupCipher.Kind;
import dev.starling.internal.srp.group.StrictGroupCipher.SignedContent;
import org.jspecify.annotations.Nullable;

/** The cipher and the replay protection of one strict group (§19). */
final class StrictGroup implements JoinedGroups.Group {
    /** The validity period of a unicast, a query or a response. */
    private static final int TRANSIENT_LIFETIME_MS = 60_000;

    private final StrictGroupCipher cipher;
    private final ReplayWindow published;
    /** A separate window for unicasts, queries and responses, which would otherwise evict the publications. */
    private final ReplayWindow direct = new ReplayWindow(ReplayWindow.MESSAGES_DEFAULT);

    StrictGroup(ClusterKeys keys, long cacheBytes) {
        // A member that catches up gets a whole cache in any order, so no floor may rise until it has all of that.
        long cachedMax = cacheBytes / PacketCache.CHARGE_MIN;
        published = new ReplayWindow(Math.max(ReplayWindow.MESSAGES_DEFAULT, cachedMax + cachedMax / 4));
        cipher = new StrictGroupCipher(keys.sharedKey(), JoinedGroups.idOf(keys));
    }

    Bytes sealPublication(SrpContext context, long ttlMs, Bytes eventHash, Bytes after, Bytes payload) {
        int lifetimeMs = (int) (PacketLifetime.ns(ttlMs) / MS);
        Bytes sealed = seal(context, Kind.PUBLICATION, lifetimeMs, eventHash, after, payload);
        published.markSeen(StrictGroupCipher.replayKey(context.setup.identity().publicKey(), sealed));
        return sealed;
    }

    Bytes sealUnicast(SrpContext context, Bytes eventHash, Bytes to, Bytes payload) {
        return seal(context, Kind.UNICAST, TRANSIENT_LIFETIME_MS, eventHash, to, payload);
    }

    /** Seals a query or a response, which is bound to the id of the query. */
    Bytes sealForQuery(SrpContext context, Kind kind, Bytes queryId, Bytes payload) {
        return seal(context, kind, TRANSIENT_LIFETIME_MS, SrpPacket.UNSET, queryId, payload);
    }

    private Bytes seal(SrpContext context, Kind kind, int lifetimeMs, Bytes eventHash, Bytes about, Bytes payload) {
        long writtenMs = context.authorEpochMs(kind == Kind.UNICAST ? context.peers.get(about) : null);
        int withEra = lifetimeMs + context.clockEra.at(writtenMs, context.random());
        Content content = new Content(kind, writtenMs + withEra, withEra, eventHash, about, payload);
        return cipher.seal(context.setup.identity(), content, context.random());
    }

    /** Decrypts and verifies a message. Returns null if it is not a member's message of this kind. */
    @Nullable
    SignedContent open(Kind kind, Bytes sealed) {
        return cipher.open(kind, sealed);
    }

    /** Returns whether a sealed message names this author. Its signature is not verified. */
    boolean isBy(Bytes author, Bytes sealed) {
        Bytes key = cipher.replayKey(sealed);
        return key != null && key.equals(StrictGroupCipher.replayKey(author, sealed));
    }

    /** Marks a publication as seen, because an earlier run has received it. */
    void markSeen(Bytes sealed) {
        Bytes key = cipher.replayKey(sealed);
        if (key != null) {
            published.markSeen(key);
        }
    }

    /**
     * Returns whether a message is unexpired and not a replay, and counts a rejection otherwise.
     *
     * @param retry runs later if the message has only seemed expired because the local clock was ahead, even if the group was left
     */
    boolean admit(SrpContext context, SignedContent signed, Runnable retry) {
        if (ReplayWindow.isExpired(signed.content(), context.epochMs())) {
            context.reject(SrpRejection.STALE, "strict message");
            context.reached(SrpLimit.CLOCK_SKEW, ReplayWindow.CLOCK_SKEW_MS);
            context.expired.hold(signed, context.now(), retry);
            return false;
        }
        return admitOnce(context, signed);
    }

    /** Returns whether a publication that {@link #admit} has refused may be new, because only its time speaks against it. */
    boolean isWithheld(SrpContext context, SignedContent signed) {
        return ReplayWindow.isExpired(signed.content(), context.epochMs()) && !published.remembers(signed);
    }

    /** Returns whether a message is not a replay. That suffices for a response, which its query's random id dates. */
    boolean admitOnce(SrpContext context, SignedContent signed) {
        if (!(signed.content().kind() == Kind.PUBLICATION ? published : direct).admit(signed, context.epochMs())) {
            context.reject(SrpRejection.DUPLICATE, "strict message");
            return false;
        }
        return true;
    }
}
