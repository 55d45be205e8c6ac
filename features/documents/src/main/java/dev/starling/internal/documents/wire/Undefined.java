package dev.starling.internal.documents.wire;

/** JavaScript's {@code undefined}, which differs from {@code null}. */
public enum Undefined {
    VALUE;

    @Override
    public String toString() {
        return "undefined";
    }
}
