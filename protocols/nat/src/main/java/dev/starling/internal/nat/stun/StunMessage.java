package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A STUN message without MESSAGE-INTEGRITY and FINGERPRINT, which apply to the encoded bytes (see {@link StunSeal}).
 *
 * @param method 0 to 4095, such as {@link #BINDING}
 * @param transaction the transaction id: 12 random bytes that the response echoes, or 16 in RFC 3489 messages, which
 *     have no cookie
 * @param attributes the attributes in order; if a type is repeated, the first one counts
 */
public record StunMessage(Type type, int method, Bytes transaction, List<StunAttribute> attributes) {
    /** The message class (RFC 8489 §5). */
    public enum Type {
        REQUEST,
        INDICATION,
        SUCCESS,
        ERROR
    }

    /**
     * The content of an ERROR-CODE attribute.
     *
     * @param code 300 to 699
     * @param reason the server's human-readable reason phrase
     */
    public record Failure(int code, String reason) {}

    public static final int BINDING = 1;
    /** The length of a transaction id. */
    public static final int TRANSACTION_BYTES = 12;

    static final int OLD_TRANSACTION_BYTES = 16;
    private static final int METHOD_MAX = 0xfff;

    public StunMessage {
        if (method < 0 || method > METHOD_MAX) {
            throw new IllegalArgumentException("the STUN method must be 0 to 4095, not " + method);
        }
        if (transaction.length() != TRANSACTION_BYTES && transaction.length() != OLD_TRANSACTION_BYTES) {
            throw new IllegalArgumentException("a transaction id must have 12 bytes, not " + transaction.length());
        }
        attributes = List.copyOf(attributes);
    }

    /** Returns a Binding request with a random transaction id. */
    public static StunMessage binding(RandomGenerator random, StunAttribute... attributes) {
        byte[] transaction = new byte[TRANSACTION_BYTES];
        random.nextBytes(transaction);
        return new StunMessage(Type.REQUEST, BINDING, Bytes.wrap(transaction), List.of(attributes));
    }

    /** Returns a response to this request. */
    public StunMessage answer(Type responseType, List<StunAttribute> responseAttributes) {
        return new StunMessage(responseType, method, transaction, responseAttributes);
    }

    /** Returns whether this is an RFC 3489 message. That version has no XOR-encoded addresses. */
    public boolean old() {
        return transaction.length() == OLD_TRANSACTION_BYTES;
    }

    /** Returns the value of the first attribute of a type. */
    public Optional<Bytes> value(int attribute) {
        for (StunAttribute each : attributes) {
            if (each.type() == attribute) {
                return Optional.of(each.value());
            }
        }
        return Optional.empty();
    }

    /** Returns a text attribute. Malformed UTF-8 is replaced with U+FFFD. */
    public Optional<String> text(int attribute) {
        return value(attribute).map(Bytes::text);
    }

    /** Returns a 32-bit attribute, or empty if it is absent or has a different length. */
    public Optional<Integer> number(int attribute) {
        return value(attribute)
                .filter(value -> value.length() == 4)
                .map(value -> StunFields.u32(value.backingArray(), 0));
    }

    /** Returns the number in RESPONSE-PORT or CHANNEL-NUMBER. */
    public Optional<Integer> port(int attribute) {
        return number(attribute).map(value -> value >>> 16);
    }

    /** Returns a plain address attribute, or empty if it is absent or malformed. */
    public Optional<Endpoint> address(int attribute) {
        return value(attribute).flatMap(value -> StunFields.address(value, Bytes.EMPTY));
    }

    /** Returns an XOR-encoded address attribute, or empty if it is absent or malformed. */
    public Optional<Endpoint> xorAddress(int attribute) {
        return value(attribute).flatMap(value -> StunFields.address(value, StunFields.mask(transaction)));
    }

    /** Returns all XOR-encoded address attributes of one type, in order. A malformed one is an empty element. */
    public List<Optional<Endpoint>> xorAddresses(int attribute) {
        return attributes.stream()
                .filter(each -> each.type() == attribute)
                .map(each -> StunFields.address(each.value(), StunFields.mask(transaction)))
                .toList();
    }

    /** Returns the observed address from XOR-MAPPED-ADDRESS, or else from MAPPED-ADDRESS. */
    public Optional<Endpoint> mapped() {
        return xorAddress(StunAttribute.XOR_MAPPED_ADDRESS).or(() -> address(StunAttribute.MAPPED_ADDRESS));
    }

    /** Returns the content of the ERROR-CODE attribute. */
    public Optional<Failure> failure() {
        return value(StunAttribute.ERROR_CODE)
                .filter(value -> value.length() >= 4)
                .map(value -> new Failure(
                        (value.at(2) & 7) * 100 + (value.at(3) & 0xff),
                        value.slice(4, value.length()).text()));
    }

    /** Returns the distinct comprehension-required attribute types that are not in {@code known}. */
    public List<Integer> unknown(Set<Integer> known) {
        List<Integer> unknown = new ArrayList<>(0);
        for (StunAttribute each : attributes) {
            if (each.required() && !known.contains(each.type()) && !unknown.contains(each.type())) {
                unknown.add(each.type());
            }
        }
        return unknown;
    }
}
