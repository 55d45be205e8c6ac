package dev.starling.archfixture.cli;

import dev.starling.internal.core.encoding.ProtoWriter;

/** A command that defines a wire format. */
final class EncodesMessage {
    byte[] encode() {
        return new ProtoWriter().toArray();
    }
}
