package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** A builder for the body of a JOIN. Keys that are not set are omitted. */
public final class JoinBuilder {
    private final Bytes requesterPeerId;
    private final int natType;
    private final Endpoint endpoint;
    private @Nullable Integer rendezvousType;
    private @Nullable Bytes rendezvousPeerId;
    private @Nullable Bytes rendezvousRequesterPeerId;
    private @Nullable String key;

    public JoinBuilder(Bytes requesterPeerId, int natType, Endpoint endpoint) {
        this.requesterPeerId = requesterPeerId;
        this.natType = natType;
        this.endpoint = endpoint;
    }

    public JoinBuilder rendezvousType(@Nullable Integer value) {
        rendezvousType = value;
        return this;
    }

    public JoinBuilder rendezvousPeerId(@Nullable Bytes value) {
        rendezvousPeerId = value;
        return this;
    }

    public JoinBuilder rendezvousRequesterPeerId(@Nullable Bytes value) {
        rendezvousRequesterPeerId = value;
        return this;
    }

    JoinBuilder key(@Nullable String value) {
        key = value;
        return this;
    }

    /** Sets {@code key} to the Base64 encodings of both ids, separated by a colon. */
    public JoinBuilder group(Bytes clusterId, Bytes subclusterId) {
        Base64.Encoder base64 = Base64.getEncoder();
        return key(base64.encodeToString(clusterId.backingArray()) + ":"
                + base64.encodeToString(subclusterId.backingArray()));
    }

    public SrpBody.Join build() {
        return new SrpBody.Join(
                null,
                null,
                rendezvousType,
                rendezvousPeerId,
                null,
                rendezvousRequesterPeerId,
                requesterPeerId,
                natType,
                endpoint.ip(),
                key,
                endpoint.port(),
                null);
    }
}
