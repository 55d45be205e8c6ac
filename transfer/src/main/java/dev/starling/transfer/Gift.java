package dev.starling.transfer;

/** The payload of an outgoing transfer: a text or files. */
sealed interface Gift {
    record Text(String text) implements Gift {}

    record Files(Contents contents) implements Gift {}
}
