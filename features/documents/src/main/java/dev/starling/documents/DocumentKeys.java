package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.PasswordSeal;
import dev.starling.internal.core.crypto.simulation.ResultCache;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The name, id and encryption key of a document. The id and the key are derived from the name and the secret. Peers
 * find each other by the id, which reveals neither.
 */
record DocumentKeys(String name, Bytes id, PasswordSeal seal) {
    static final int ID_BYTES = 32;

    /** Key derivation is slow, and all peers and seeds of a simulated test open the same documents. */
    private static final ResultCache<DocumentKeys> SIMULATED = new ResultCache<>(4096);

    /** Derives the keys for a host, from the composed form of both texts. The keys of a real peer are never cached. */
    static DocumentKeys of(ProtocolHost host, String name, String secret) {
        return exact(
                host,
                Normalizer.normalize(name, Normalizer.Form.NFC),
                Normalizer.normalize(secret, Normalizer.Form.NFC));
    }

    /** Returns the other keys under which a release that did not normalize texts may have stored the document. */
    static List<DocumentKeys> ofOtherSpellings(ProtocolHost host, String name, String secret) {
        Set<List<String>> spellings = new LinkedHashSet<>();
        for (String oneName : spellings(name)) {
            spellings(secret).forEach(oneSecret -> spellings.add(List.of(oneName, oneSecret)));
        }
        return spellings.stream()
                .skip(1)
                .map(texts -> exact(host, texts.getFirst(), texts.getLast()))
                .toList();
    }

    private static List<String> spellings(String text) {
        return List.of(
                Normalizer.normalize(text, Normalizer.Form.NFC), text, Normalizer.normalize(text, Normalizer.Form.NFD));
    }

    static DocumentKeys exact(ProtocolHost host, String name, String secret) {
        if (!InternalHost.of(host).isSimulated()) {
            return derive(name, secret);
        }
        byte[] arguments = Bytes.utf8(name.length() + ":" + name + secret).backingArray();
        return SIMULATED.get(Bytes.wrap(Hashes.sha256(arguments)), () -> derive(name, secret));
    }

    private static DocumentKeys derive(String name, String secret) {
        PasswordSeal seal = new PasswordSeal(secret, "starling document\n" + name);
        Bytes id = Bytes.wrap(
                Hashes.hmacSha256(seal.key().backingArray(), Bytes.utf8("room").backingArray()));
        return new DocumentKeys(name, id, seal);
    }

    String topic() {
        return "/starling/documents/" + id.hex();
    }

    byte[] encrypt(byte[] content, RandomGenerator random) {
        byte[] iv = new byte[PasswordSeal.IV_BYTES];
        random.nextBytes(iv);
        return Bytes.concat(Bytes.wrap(iv), Bytes.wrap(seal.seal(iv, content))).toArray();
    }

    /** Decrypts a message. The result is empty if it was encrypted with another secret. */
    Optional<byte[]> decrypt(byte[] sealed) {
        return sealed.length < PasswordSeal.IV_BYTES
                ? Optional.empty()
                : seal.open(
                        Arrays.copyOf(sealed, PasswordSeal.IV_BYTES),
                        Arrays.copyOfRange(sealed, PasswordSeal.IV_BYTES, sealed.length));
    }

    /** Writes an encrypted frame with a 4-byte length. */
    void writeFrame(Stream stream, byte[] content, RandomGenerator random) {
        byte[] sealed = encrypt(content, random);
        stream.write(ByteBuffer.allocate(Integer.BYTES + sealed.length)
                .putInt(sealed.length)
                .put(sealed)
                .array());
    }

    /**
     * Reads and decrypts a frame.
     *
     * @throws PeerException with {@code TOO_LARGE} if the frame is too long
     * @throws MalformedUpdate if it was encrypted with another secret
     */
    byte[] readFrame(Stream stream, int bytesMax) {
        int length = ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
        if (length < 0 || length > bytesMax) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE, "a frame of " + length + " bytes exceeds the limit of " + bytesMax);
        }
        return decrypt(stream.readExactly(length))
                .orElseThrow(() -> new MalformedUpdate("the message is encrypted with another secret"));
    }
}
