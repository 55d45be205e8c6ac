package dev.starling.transfer;

/** The payload of an outgoing transfer: a text or files. */
sealed interface Payload {
    record Text(String text) implements Payload {}

    record Files(Contents contents) implements Payload {}
}
