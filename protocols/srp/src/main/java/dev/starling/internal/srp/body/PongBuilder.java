package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import org.jspecify.annotations.Nullable;

/** A builder for the body of a PONG. Keys that are not set are omitted. */
public final class PongBuilder {
    private final Bytes responderPeerId;
    private final Bytes requesterPeerId;
    private @Nullable Bytes cacheSummaryHash;
    private @Nullable Integer port;
    private @Nullable IpAddress address;
    private @Nullable Long uptime;
    private @Nullable Long cacheSize;
    private @Nullable Integer natType;
    private @Nullable Boolean isReflection;
    private @Nullable Boolean isConnection;
    private @Nullable String reflectionId;
    private @Nullable String pingId;
    private @Nullable Boolean isProbe;
    private @Nullable Boolean rejected;

    public PongBuilder(Bytes responderPeerId, Bytes requesterPeerId) {
        this.responderPeerId = responderPeerId;
        this.requesterPeerId = requesterPeerId;
    }

    public PongBuilder cacheSummaryHash(@Nullable Bytes value) {
        cacheSummaryHash = value;
        return this;
    }

    public PongBuilder port(@Nullable Integer value) {
        port = value;
        return this;
    }

    public PongBuilder address(@Nullable IpAddress value) {
        address = value;
        return this;
    }

    public PongBuilder uptime(@Nullable Long value) {
        uptime = value;
        return this;
    }

    public PongBuilder cacheSize(@Nullable Long value) {
        cacheSize = value;
        return this;
    }

    public PongBuilder natType(@Nullable Integer value) {
        natType = value;
        return this;
    }

    public PongBuilder isReflection(@Nullable Boolean value) {
        isReflection = value;
        return this;
    }

    public PongBuilder isConnection(@Nullable Boolean value) {
        isConnection = value;
        return this;
    }

    public PongBuilder reflectionId(@Nullable String value) {
        reflectionId = value;
        return this;
    }

    public PongBuilder pingId(@Nullable String value) {
        pingId = value;
        return this;
    }

    public PongBuilder isProbe(@Nullable Boolean value) {
        isProbe = value;
        return this;
    }

    public PongBuilder rejected(@Nullable Boolean value) {
        rejected = value;
        return this;
    }

    public SrpBody.Pong build() {
        return new SrpBody.Pong(
                requesterPeerId,
                responderPeerId,
                cacheSummaryHash,
                port,
                address,
                uptime,
                cacheSize,
                natType,
                isReflection,
                isConnection,
                reflectionId,
                pingId,
                null,
                isProbe,
                rejected);
    }
}
