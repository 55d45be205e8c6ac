package dev.starling.transfer;

import dev.starling.wormhole.Code;
import java.time.Duration;

/** @deprecated Use {@link IncomingTransfer}. */
@Deprecated
public final class Getting extends IncomingTransfer {
    Getting(Transfers transfers, Code code, TransferOptions options) {
        super(transfers, code, options);
    }

    /** @deprecated Use {@link #awaitOffer()}. */
    @Deprecated
    public Offered offered() {
        return awaitOffer();
    }

    /** @deprecated Use {@link #awaitOffer(Duration)}. */
    @Deprecated
    public Offered offered(Duration timeout) {
        return awaitOffer(timeout);
    }

    /** @deprecated Use {@link #accept(Store, Duration)}. */
    @Deprecated
    public String take(Store store, Duration timeout) {
        return accept(store, timeout);
    }

    /** @deprecated Use {@link #accept(Store)}. */
    @Deprecated
    public String take(Store store) {
        return accept(store);
    }
}
