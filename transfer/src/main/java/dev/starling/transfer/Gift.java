package dev.starling.transfer;

/** What is given. */
sealed interface Gift {
    record Text(String text) implements Gift {}

    record Files(Contents contents) implements Gift {}
}
