package dev.starling.kad.value;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.kad.wire.KadCodec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which values are kept and believed: a key is {@code /namespace/…}, and each namespace has its own validator. One that nobody knows is
 * refused.
 */
public final class Validators {
    private static final byte SLASH = '/';
    private static final int NAMESPACE_BYTES_MAX = 64;

    /** {@code /pk/} with the multihash of a public key, and {@code /ipns/} with that of a name's. */
    public static final Validators DEFAULT =
            new Validators(Map.of("pk", new PublicKeys(), "ipns", new IpnsValidator()));

    private final Map<String, Validator> byNamespace;

    private Validators(Map<String, Validator> byNamespace) {
        this.byNamespace = Map.copyOf(byNamespace);
    }

    /** These and one more, in place of one for the same namespace. */
    public Validators with(String namespace, Validator validator) {
        if (namespace.isEmpty() || namespace.length() > NAMESPACE_BYTES_MAX || namespace.indexOf(SLASH) >= 0) {
            throw new IllegalArgumentException("a namespace is a word without slashes, not \"" + namespace + '"');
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
            throw new IllegalArgumentException("a key begins with its namespace, as /ipns/ does, not with " + key);
        }
        String namespace = key.slice(1, end).text();
        Validator validator = byNamespace.get(namespace);
        if (validator == null) {
            throw new IllegalArgumentException("nobody here can tell what may stand under /" + namespace
                    + "/; a validator for it has to be given");
        }
        return validator;
    }

    /**
     * Refuses a value that may not stand under the key.
     *
     * @throws IllegalArgumentException that says why
     */
    public void check(Bytes key, Bytes value, long epochMs) {
        if (value.length() > KadCodec.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a value has at most " + KadCodec.VALUE_BYTES_MAX + " bytes, not " + value.length());
        }
        of(key).check(key, value, epochMs);
    }

    /** Whether the first takes the place of the second; both have been checked. */
    public boolean isBetter(Bytes key, Bytes value, Bytes than) {
        return !value.equals(than) && of(key).isBetter(value, than);
    }

    /** Public keys whose multihash is their name. */
    private static final class PublicKeys implements Validator {
        private static final int PREFIX_BYTES = "/pk/".length();

        @Override
        public void check(Bytes key, Bytes value, long epochMs) {
            Bytes named = key.slice(PREFIX_BYTES, key.length());
            if (!PublicKey.of(value).peerId().bytes().equals(named)) {
                throw new IllegalArgumentException("the public key is not the one that " + named + " names");
            }
        }

        @Override
        public boolean isBetter(Bytes value, Bytes than) {
            return false;
        }
    }
}
