package dev.starling.transfer;

/** @deprecated Use {@link OutgoingTransfer}. */
@Deprecated
public final class Sending extends OutgoingTransfer {
    Sending(Transfers transfers, Payload payload, TransferOptions options) {
        super(transfers, payload, options);
    }
}
