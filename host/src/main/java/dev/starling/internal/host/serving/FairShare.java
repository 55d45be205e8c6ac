package dev.starling.internal.host.serving;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.FairEviction;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/** Shares a full table between its holders, such as addresses or peers (ADR 76). */
public final class FairShare {
    private FairShare() {}

    /** Returns the entry that makes room for a newcomer, as {@link FairEviction#victim} chooses it. */
    public static <T, H> Optional<T> victim(
            Collection<T> entries, Function<T, H> holderOf, H newcomer, Comparator<T> evictFirst) {
        return FairEviction.victim(entries, holderOf, newcomer, evictFirst);
    }

    /** Returns the unit that counts as one address. For IPv6 this is the /64 prefix, because one host controls all its addresses. */
    public static Optional<IpAddress> holder(Optional<IpAddress> address) {
        return address.map(ip -> ip.v4() ? ip : ip.prefix());
    }
}
