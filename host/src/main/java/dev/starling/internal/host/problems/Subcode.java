package dev.starling.internal.host.problems;

import dev.starling.peer.PeerException;
import java.util.Locale;

/**
 * The {@linkplain PeerException#subcode subcodes} by which Starling's modules tell failures apart. A subcode is the constant's name in lower
 * case, with hyphens. Applications and other processes see it, so a constant must not be renamed.
 */
public enum Subcode {
    /** A relay does not know the peer. */
    NO_RESERVATION,
    /** The peer cannot be searched for, because no bootstrap peer is connected. */
    NO_BOOTSTRAP_PEER,
    /** No address has responded, and a NAT or a firewall may be the reason. */
    BEHIND_NAT,
    /** An address has not responded in time. */
    NO_RESPONSE,
    /** Nothing listens at an address. */
    CONNECTION_REFUSED,
    /** A TLS handshake has failed, as it does if a clock is wrong. */
    TLS_FAILED,
    /** No name server has responded. */
    DNS_TIMEOUT,
    /** A block is missing, and no provider of it was found. */
    NO_PROVIDER,
    /** The operation needs a DHT. */
    NO_DHT,
    /** An IPFS path ends at a value inside a block. */
    INSIDE_BLOCK,
    /** The content exceeds the limit on its entries. */
    TOO_MANY_ENTRIES,
    /** The content exceeds the limit on its size. */
    TOO_MANY_BYTES,
    /** A download needs another target path. */
    UNUSABLE_TARGET,
    /** An operation has ended, but has left out some entries of a folder or lost some messages. */
    INCOMPLETE,
    /** The operation cannot use the user's SOCKS proxy. */
    PROXY_BYPASSED,
    /** A file is not a valid torrent. */
    INVALID_TORRENT,
    /** A thread has kept waiting after its world or peer was closed. */
    WAIT_AFTER_CLOSE;

    private final String subcode = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Creates an exception with this subcode. */
    public PeerException exception(PeerException.Code code, String message) {
        return PeerException.withSubcode(code, subcode, message);
    }

    /** Creates an exception with this subcode and a cause. */
    public PeerException exception(PeerException.Code code, String message, Throwable cause) {
        PeerException exception = exception(code, message);
        exception.initCause(cause);
        return exception;
    }

    /** Returns whether a failure has this subcode. */
    public boolean is(Throwable failure) {
        return failure instanceof PeerException known
                && subcode.equals(known.subcode().orElse(null));
    }
}
