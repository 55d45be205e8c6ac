package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multibase;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.spaces.acts.Wire;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a guest needs to join.
 *
 * @param key the invitation's secret key
 * @param contacts addresses of members, each with its peer id
 */
record Link(Bytes space, Bytes invitation, Identity key, List<Multiaddr> contacts) {
    private static final String PREFIX = "starling-space:";
    private static final int CHECKSUM_BYTES = 4;
    /** Fewer digits do not reach the secret key. */
    private static final int DIGITS_MIN = 100;

    static boolean isLink(String text) {
        // An error about a code would repeat the text, so a link without its prefix counts too.
        return text.toLowerCase(Locale.ROOT).contains(PREFIX)
                || text.replaceAll("[^a-zA-Z2-7]", "").length() >= DIGITS_MIN;
    }

    Link alsoAt(List<Multiaddr> more) {
        return new Link(
                space,
                invitation,
                key,
                Stream.concat(more.stream(), contacts.stream()).toList());
    }

    String text() {
        Bytes content = Wire.encode(out -> {
            Wire.write(out, space);
            Wire.write(out, invitation);
            Wire.write(out, key.seed());
            Wire.writeAll(out, contacts.stream().map(Multiaddr::bytes).toList());
        });
        return PREFIX + Multibase.BASE32.encodeDigits(Bytes.concat(content, checksum(content)));
    }

    /** Parses a link, also if a mail program has wrapped, quoted or capitalized it. */
    static Link parse(String text) {
        try {
            String lower = text.toLowerCase(Locale.ROOT);
            String digits = lower.substring(lower.contains(PREFIX) ? lower.indexOf(PREFIX) + PREFIX.length() : 0)
                    .replaceAll("[^a-z2-7]", "");
            Bytes all = Multibase.BASE32.decodeDigits(digits);
            Wire.require(all.length() > CHECKSUM_BYTES, "it is too short");
            Bytes content = all.slice(0, all.length() - CHECKSUM_BYTES);
            Wire.require(checksum(content).equals(all.slice(content.length(), all.length())), "a wrong checksum");
            ByteReader in = new ByteReader(content.backingArray());
            return new Link(
                    Wire.id(in),
                    Wire.id(in),
                    Identity.ofSeed(Wire.id(in)),
                    Wire.list(in, () -> Multiaddr.of(Wire.bytes(in))));
        } catch (IllegalArgumentException damaged) {
            // The message leaves the text out, because that is a secret.
            throw new IllegalArgumentException(
                    "the link to the space is incomplete or damaged; copy all of it again, from \"" + PREFIX + "\"");
        }
    }

    private static Bytes checksum(Bytes content) {
        return Bytes.of(Hashes.sha256(content.backingArray()), 0, CHECKSUM_BYTES);
    }
}
