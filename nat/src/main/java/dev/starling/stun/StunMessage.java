package dev.starling.stun;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A message, without what protects it on the way: MESSAGE-INTEGRITY and FINGERPRINT belong to the bytes (see {@link StunSeal}).
 *
 * @param method 0…4095, such as {@link #BINDING}
 * @param transaction 12 random bytes that the answer repeats; 16 in the messages of RFC 3489, which have no cookie
 * @param attributes in their order; of several of one type the first counts
 */
public record StunMessage(Type type, int method, Bytes transaction, List<StunAttribute> attributes) {
    /** What a message is (RFC 8489 §5). */
    public enum Type {
        REQUEST,
        INDICATION,
        SUCCESS,
        ERROR
    }

    /**
     * Why a request was refused.
     *
     * @param code 300…699
     * @param reason for people, by the server
     */
    public record Failure(int code, String reason) {}

    public static final int BINDING = 1;
    /** The length of a transaction id. */
    public static final int TRANSACTION_BYTES = 12;

    static final int OLD_TRANSACTION_BYTES = 16;
    private static final int METHOD_MAX = 0xfff;

    public StunMessage {
        if (method < 0 || method > METHOD_MAX) {
            throw new IllegalArgumentException("a method lies in 0…4095, not " + method);
        }
        if (transaction.length() != TRANSACTION_BYTES && transaction.length() != OLD_TRANSACTION_BYTES) {
            throw new IllegalArgumentException("a transaction id has 12 bytes, not " + transaction.length());
        }
        attributes = List.copyOf(attributes);
    }

    /** A Binding request with an id that nobody can guess. */
    public static StunMessage binding(RandomGenerator random, StunAttribute... attributes) {
        byte[] transaction = new byte[TRANSACTION_BYTES];
        random.nextBytes(transaction);
        return new StunMessage(Type.REQUEST, BINDING, Bytes.wrap(transaction), List.of(attributes));
    }

    /** An answer to this request. */
    public StunMessage answer(Type answer, List<StunAttribute> with) {
        return new StunMessage(answer, method, transaction, with);
    }

    /** Whether it has the form of RFC 3489, which knows no XOR addresses. */
    public boolean old() {
        return transaction.length() == OLD_TRANSACTION_BYTES;
    }

    /** What the first attribute of a type holds. */
    public Optional<Bytes> value(int attribute) {
        for (StunAttribute each : attributes) {
            if (each.type() == attribute) {
                return Optional.of(each.value());
            }
        }
        return Optional.empty();
    }

    /** A text; malformed UTF-8 becomes U+FFFD. */
    public Optional<String> text(int attribute) {
        return value(attribute).map(Bytes::text);
    }

    /** Four bytes as a number; empty also for another length. */
    public Optional<Integer> number(int attribute) {
        return value(attribute).filter(value -> value.length() == 4).map(value -> Wire.u32(value.shared(), 0));
    }

    /** The port in RESPONSE-PORT or CHANNEL-NUMBER. */
    public Optional<Integer> port(int attribute) {
        return number(attribute).map(value -> value >>> 16);
    }

    /** An address that is written as it is; empty also when it is malformed. */
    public Optional<Endpoint> address(int attribute) {
        return value(attribute).flatMap(value -> Wire.address(value, Bytes.EMPTY));
    }

    /** An address of the XOR kind; empty also when it is malformed. */
    public Optional<Endpoint> xorAddress(int attribute) {
        return value(attribute).flatMap(value -> Wire.address(value, Wire.mask(transaction)));
    }

    /** All addresses of one XOR kind, in their order; empty ones are malformed. */
    public List<Optional<Endpoint>> xorAddresses(int attribute) {
        return attributes.stream()
                .filter(each -> each.type() == attribute)
                .map(each -> Wire.address(each.value(), Wire.mask(transaction)))
                .toList();
    }

    /** Whom the server has seen asking: XOR-MAPPED-ADDRESS, or MAPPED-ADDRESS of one that has no other. */
    public Optional<Endpoint> mapped() {
        return xorAddress(StunAttribute.XOR_MAPPED_ADDRESS).or(() -> address(StunAttribute.MAPPED_ADDRESS));
    }

    /** ERROR-CODE. */
    public Optional<Failure> failure() {
        return value(StunAttribute.ERROR_CODE)
                .filter(value -> value.length() >= 4)
                .map(value -> new Failure(
                        (value.at(2) & 7) * 100 + (value.at(3) & 0xff),
                        value.slice(4, value.length()).text()));
    }

    /** The attributes that forbid an answer to whoever knows no more than these, each once. */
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
