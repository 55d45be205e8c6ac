package dev.starling.internal.libp2p.kad.value;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.libp2p.Validator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The DHT value validators, by namespace. A key has the form {@code /namespace/…}, and keys in a namespace without a
 * validator are rejected.
 */
public final class Validators {
    private static final byte SLASH = '/';
    private static final int NAMESPACE_BYTES_MAX = 64;

    /**
     * The validators for {@code /pk/} and {@code /ipns/}. In both namespaces, the rest of the key is the multihash of a
     * public key.
     */
    public static final Validators DEFAULT =
            new Validators(Map.of("pk", new PublicKeyValidator(), "ipns", new IpnsValidator()));

    private final Map<String, Validator> byNamespace;

    private Validators(Map<String, Validator> byNamespace) {
        this.byNamespace = Map.copyOf(byNamespace);
    }

    /** Returns a copy with the given validator, which replaces any existing one for that namespace. */
    public Validators with(String namespace, Validator validator) {
        if (namespace.isEmpty() || namespace.length() > NAMESPACE_BYTES_MAX || namespace.indexOf(SLASH) >= 0) {
            throw new IllegalArgumentException("a namespace must have 1 to " + NAMESPACE_BYTES_MAX
                    + " characters and no slash, not \"" + namespace + '"');
        }
        Map<String, Validator> more = new TreeMap<>(byNamespace);
        more.put(namespace, validator);
        return new Validators(more);
    }

    private Validator of(Bytes key) {
        int end = 1;
        while (end < key.length() && end <= NAMESPACE_BYTES_MAX && key.at(end) != SLASH) {
            end++;
        }
        if (key.isEmpty() || key.at(0) != SLASH || end >= key.length() || key.at(end) != SLASH) {
            throw new IllegalArgumentException(
                    "a DHT key must begin with a namespace such as /ipns/, but the key is " + key);
        }
        String namespace = key.slice(1, end).text();
        Validator validator = byNamespace.get(namespace);
        if (validator == null) {
            throw new IllegalArgumentException("no validator is configured for the namespace /" + namespace
                    + "/; add one to store or read its values");
        }
        return validator;
    }

    /**
     * Checks that a value is valid for its key.
     *
     * @throws IllegalArgumentException if the value is invalid; the message gives the reason
     */
    public void check(Bytes key, Bytes value, long epochMs) {
        if (value.length() > KadCodec.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a DHT value must have at most " + KadCodec.VALUE_BYTES_MAX + " bytes, not " + value.length());
        }
        of(key).check(key, value, epochMs);
    }

    /** Returns whether {@code value} supersedes {@code than}. Both values must have been checked. */
    public boolean isBetter(Bytes key, Bytes value, Bytes than) {
        return !value.equals(than) && of(key).isBetter(value, than);
    }

    /** Validates public keys that are stored under their own multihash. */
    private static final class PublicKeyValidator implements Validator {
        private static final int PREFIX_BYTES = "/pk/".length();

        @Override
        public void check(Bytes key, Bytes value, long epochMs) {
            Bytes named = key.slice(PREFIX_BYTES, key.length());
            if (!PublicKey.of(value).peerId().bytes().equals(named)) {
                throw new IllegalArgumentException(
                        "the public key does not match the peer id " + named + " in the DHT key");
            }
        }

        @Override
        public boolean isBetter(Bytes value, Bytes than) {
            return false;
        }
    }
}
