package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.spaces.acts.Wire;
import java.util.List;
import java.util.Optional;

/**
 * The start of a commit, which is not encrypted.
 *
 * @param key the id of the commit's key, or empty if that is the previous commit's
 */
public record CommitHeader(Optional<Bytes> key, List<Pin> pins) {
    private static final int HAS_KEY = 1;
    private static final int HAS_PINS = 2;
    private static final Optional<CommitHeader> PLAIN = Optional.of(new CommitHeader(Optional.empty(), List.of()));

    public Bytes encode() {
        return Wire.encode(out -> {
            out.u8((key.isPresent() ? HAS_KEY : 0) | (pins.isEmpty() ? 0 : HAS_PINS));
            key.ifPresent(id -> Wire.write(out, id));
            if (!pins.isEmpty()) {
                Wire.writeEach(out, pins, pin -> {
                    Wire.write(out, pin.id());
                    out.varUint(pin.size());
                });
            }
        });
    }

    /** Returns the length of the encoding. */
    public int length() {
        return key.isEmpty() && pins.isEmpty() ? 1 : encode().length();
    }

    /** Returns the header of a commit, or empty if it is malformed. */
    public static Optional<CommitHeader> of(Bytes commit) {
        if (!commit.isEmpty() && commit.at(0) == 0) {
            return PLAIN;
        }
        try {
            ByteReader in = new ByteReader(commit.backingArray());
            int flags = in.u8();
            Wire.require(flags <= (HAS_KEY | HAS_PINS), "a commit has an unknown flag");
            return Optional.of(new CommitHeader(
                    (flags & HAS_KEY) == 0 ? Optional.empty() : Optional.of(Wire.id(in)),
                    (flags & HAS_PINS) == 0 ? List.of() : Wire.list(in, () -> new Pin(Wire.id(in), in.varUint()))));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the pins of a commit. A malformed one has none. */
    public static List<Pin> pinsOf(Bytes commit) {
        return commit.isEmpty() || (commit.at(0) & HAS_PINS) == 0
                ? List.of()
                : of(commit).map(CommitHeader::pins).orElse(List.of());
    }
}
