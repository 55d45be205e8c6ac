package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** A builder for the body of a PING. Keys that are not set are omitted. */
public final class PingBuilder {
    private final Bytes requesterPeerId;
    private @Nullable Bytes cacheSummaryHash;
    private @Nullable Integer probeExternalPort;
    private @Nullable String reflectionId;
    private @Nullable String pingId;
    private @Nullable Integer natType;
    private @Nullable Long uptime;
    private @Nullable Long cacheSize;
    private @Nullable Boolean isConnection;
    private @Nullable Boolean isReflection;
    private @Nullable Boolean isProbe;
    private @Nullable Long timestamp;

    public PingBuilder(Bytes requesterPeerId) {
        this.requesterPeerId = requesterPeerId;
    }

    public PingBuilder cacheSummaryHash(@Nullable Bytes value) {
        cacheSummaryHash = value;
        return this;
    }

    public PingBuilder probeExternalPort(@Nullable Integer value) {
        probeExternalPort = value;
        return this;
    }

    public PingBuilder reflectionId(@Nullable String value) {
        reflectionId = value;
        return this;
    }

    public PingBuilder pingId(@Nullable String value) {
        pingId = value;
        return this;
    }

    public PingBuilder natType(@Nullable Integer value) {
        natType = value;
        return this;
    }

    public PingBuilder uptime(@Nullable Long value) {
        uptime = value;
        return this;
    }

    public PingBuilder cacheSize(@Nullable Long value) {
        cacheSize = value;
        return this;
    }

    public PingBuilder isConnection(@Nullable Boolean value) {
        isConnection = value;
        return this;
    }

    public PingBuilder isReflection(@Nullable Boolean value) {
        isReflection = value;
        return this;
    }

    public PingBuilder isProbe(@Nullable Boolean value) {
        isProbe = value;
        return this;
    }

    public PingBuilder timestamp(@Nullable Long value) {
        timestamp = value;
        return this;
    }

    public SrpBody.Ping build() {
        return new SrpBody.Ping(
                requesterPeerId,
                cacheSummaryHash,
                probeExternalPort,
                reflectionId,
                pingId,
                natType,
                uptime,
                cacheSize,
                isConnection,
                isReflection,
                isProbe,
                null,
                timestamp);
    }
}
