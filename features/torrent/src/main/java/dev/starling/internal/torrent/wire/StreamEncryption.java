package dev.starling.internal.torrent.wire;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.packet.Rc4;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The handshake and cipher of Message Stream Encryption (MSE), which obfuscates a connection against traffic shaping.
 * Many clients start with it, and some require it. It provides neither authentication nor confidentiality.
 *
 * <pre>
 *  A ► public key 96 | up to 512 random bytes
 *  B ► public key 96 | up to 512 random bytes
 *  A ► SHA1("req1" S) | SHA1("req2" info-hash) ^ SHA1("req3" S) | RC4: 8 zeros, offered u32, padding, initial payload
 *  B ► RC4: 8 zeros, selected u32, padding | payload stream
 * </pre>
 */
public final class StreamEncryption {
    private static final BigInteger PRIME = new BigInteger(
            "FFFFFFFFFFFFFFFFC90FDAA22168C234C4C6628B80DC1CD129024E088A67CC74020BBEA63B139B22514A08798E3404DDEF9519B3CD3A431B"
                    + "302B0A6DF25F14374FE1356D6D51C245E485B576625E7EC6F44C42E9A63A36210000000000090563",
            16);

    private static final int KEY_BYTES = 96;
    private static final int SECRET_BITS = 160;
    private static final int PADDING_MAX = 512;
    private static final int HASH_BYTES = 20;
    private static final int ZEROS = 8;
    private static final int HEAD_BYTES = ZEROS + 6;
    private static final int PLAIN = 1;
    private static final int CIPHER = 2;

    private enum Step {
        KEY,
        MARK,
        HEAD,
        PADDING,
        DONE
    }

    private final boolean dialing;
    private final BigInteger secret;
    private final RandomGenerator random;
    private final Supplier<Collection<Bytes>> known;
    private final byte[] first;
    private Bytes infoHash;
    private Step step = Step.KEY;
    private byte[] in = {};
    /** The number of buffered bytes that have been decrypted. */
    private int decrypted;

    private byte[] shared = {};
    private int searched;
    private int padding;
    private boolean ciphered = true;
    private @Nullable Rc4 reading;
    private @Nullable Rc4 writing;

    private StreamEncryption(
            boolean dialing, Bytes infoHash, byte[] first, Supplier<Collection<Bytes>> known, RandomGenerator random) {
        this.dialing = dialing;
        this.infoHash = infoHash;
        this.first = first;
        this.known = known;
        this.random = random;
        secret = new BigInteger(1, randomBytes(SECRET_BITS / 8));
    }

    /** Returns the initiator's side, with its initial payload. */
    public static StreamEncryption dialing(Bytes infoHash, byte[] first, RandomGenerator random) {
        return new StreamEncryption(true, infoHash, first, List::of, random);
    }

    /** Returns the receiver's side, which accepts any of the given torrents. */
    public static StreamEncryption accepting(Supplier<Collection<Bytes>> infoHashes, RandomGenerator random) {
        return new StreamEncryption(false, Bytes.EMPTY, new byte[0], infoHashes, random);
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns the first message of either side: its public key and random padding. */
    public byte[] key() {
        byte[] key = number(BigInteger.TWO.modPow(secret, PRIME));
        byte[] more = randomBytes(random.nextInt(PADDING_MAX + 1));
        byte[] all = Arrays.copyOf(key, KEY_BYTES + more.length);
        System.arraycopy(more, 0, all, KEY_BYTES, more.length);
        return all;
    }

    private static byte[] number(BigInteger number) {
        byte[] bytes = number.toByteArray();
        byte[] all = new byte[KEY_BYTES];
        int count = Math.min(bytes.length, KEY_BYTES);
        System.arraycopy(bytes, bytes.length - count, all, KEY_BYTES - count, count);
        return all;
    }

    private static byte[] hash(String name, byte[]... parts) {
        byte[][] all = new byte[parts.length + 1][];
        all[0] = name.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(parts, 0, all, 1, parts.length);
        return Hashes.sha1(all);
    }

    /** Tests whether the handshake is complete. {@link #rest} then returns the payload that has already arrived. */
    public boolean isDone() {
        return step == Step.DONE;
    }

    /**
     * Consumes handshake bytes.
     *
     * @return the bytes to send in response
     * @throws IllegalArgumentException for another protocol or an unknown torrent
     */
    public byte[] received(ByteBuffer data) {
        int before = in.length;
        in = Arrays.copyOf(in, before + data.remaining());
        data.get(in, before, data.remaining());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (boolean further = true; further; ) {
            further = switch (step) {
                case KEY -> takeKey(out);
                case MARK -> findMark();
                case HEAD -> readHead(out);
                case PADDING -> skipPadding();
                case DONE -> false;
            };
        }
        return out.toByteArray();
    }

    private void drop(int count) {
        in = Arrays.copyOfRange(in, count, in.length);
        decrypted = Math.max(0, decrypted - count);
    }

    /** Decrypts the first bytes of the buffer. Returns false if they have not arrived yet. */
    private boolean decryptPrefix(int count) {
        if (in.length < count) {
            return false;
        }
        if (count > decrypted) {
            decrypt(in, decrypted, count);
            decrypted = count;
        }
        return true;
    }

    private boolean takeKey(ByteArrayOutputStream out) {
        if (in.length < KEY_BYTES) {
            return false;
        }
        BigInteger theirs = new BigInteger(1, Arrays.copyOf(in, KEY_BYTES));
        if (theirs.compareTo(BigInteger.ONE) <= 0 || theirs.compareTo(PRIME.subtract(BigInteger.ONE)) >= 0) {
            throw new IllegalArgumentException(
                    "the peer sent an invalid public key in BitTorrent's encryption handshake (MSE)");
        }
        drop(KEY_BYTES);
        shared = number(theirs.modPow(secret, PRIME));
        step = Step.MARK;
        if (dialing) {
            cipher();
            out.writeBytes(hash("req1", shared));
            out.writeBytes(xor(hash("req2", infoHash.backingArray()), hash("req3", shared)));
            ByteBuffer head = ByteBuffer.allocate(ZEROS + 8 + first.length);
            head.putLong(0)
                    .putInt(PLAIN | CIPHER)
                    .putShort((short) 0)
                    .putShort((short) first.length)
                    .put(first);
            out.writeBytes(encrypted(head.array()));
        }
        return true;
    }

    private void cipher() {
        Rc4 forth = new Rc4(hash("keyA", shared, infoHash.backingArray()));
        Rc4 back = new Rc4(hash("keyB", shared, infoHash.backingArray()));
        writing = dialing ? forth : back;
        reading = dialing ? back : forth;
    }

    private static byte[] xor(byte[] one, byte[] other) {
        byte[] all = new byte[one.length];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) (one[i] ^ other[i]);
        }
        return all;
    }

    private byte[] encrypted(byte[] plain) {
        if (writing != null) {
            writing.apply(plain, 0, plain.length);
        }
        return plain;
    }

    /** Searches for the synchronization marker that follows the random padding. */
    private boolean findMark() {
        byte[] mark = dialing ? new byte[ZEROS] : hash("req1", shared);
        if (dialing) {
            // The marker is eight encrypted zeros. A separate cipher computes it, so that the real one stays at its
            // start.
            new Rc4(hash("keyB", shared, infoHash.backingArray())).apply(mark, 0, ZEROS);
        }
        for (; searched + mark.length <= in.length; searched++) {
            if (Arrays.equals(in, searched, searched + mark.length, mark, 0, mark.length)) {
                drop(searched + (dialing ? 0 : mark.length));
                step = Step.HEAD;
                return true;
            }
            if (searched > PADDING_MAX) {
                throw new IllegalArgumentException(
                        "the peer's data is not a valid encrypted BitTorrent handshake (MSE)");
            }
        }
        return false;
    }

    private boolean readHead(ByteArrayOutputStream out) {
        if (!dialing && reading == null) {
            if (in.length < HASH_BYTES) {
                return false;
            }
            Bytes masked = Bytes.wrap(xor(Arrays.copyOf(in, HASH_BYTES), hash("req3", shared)));
            infoHash = known.get().stream()
                    .filter(one -> Bytes.wrap(hash("req2", one.backingArray())).equals(masked))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "the peer asked for a torrent that this client does not have"));
            drop(HASH_BYTES);
            cipher();
        }
        if (!decryptPrefix(HEAD_BYTES)) {
            return false;
        }
        ByteBuffer header = ByteBuffer.wrap(in);
        long zeros = header.getLong();
        int offered = header.getInt();
        padding = header.getShort() & 0xffff;
        if (zeros != 0 || padding > PADDING_MAX || (offered & (PLAIN | CIPHER)) == 0) {
            throw new IllegalArgumentException("the peer's data is not a valid encrypted BitTorrent handshake (MSE)");
        }
        drop(HEAD_BYTES);
        // Plaintext is cheaper, so it is selected whenever it is offered.
        ciphered = (offered & PLAIN) == 0;
        if (!dialing) {
            out.writeBytes(encrypted(ByteBuffer.allocate(HEAD_BYTES)
                    .putLong(0)
                    .putInt(ciphered ? CIPHER : PLAIN)
                    .array()));
        }
        step = Step.PADDING;
        return true;
    }

    /** Skips the padding. The initial payload is always encrypted, and later data only if RC4 was selected. */
    private boolean skipPadding() {
        int behind = padding;
        if (!dialing) {
            if (!decryptPrefix(padding + 2)) {
                return false;
            }
            behind += 2 + (ByteBuffer.wrap(in, padding, 2).getShort() & 0xffff);
        }
        if (!decryptPrefix(behind)) {
            return false;
        }
        if (ciphered) {
            decryptPrefix(in.length);
        }
        drop(dialing ? padding : padding + 2);
        step = Step.DONE;
        return true;
    }

    /** Returns the payload that arrived with the handshake. */
    public byte[] rest() {
        byte[] rest = in;
        in = new byte[0];
        return rest;
    }

    /** Tests whether the payload stream is encrypted. */
    public boolean isCiphered() {
        return ciphered;
    }

    /** Decrypts received payload in place. */
    public void decrypt(byte[] data, int from, int to) {
        if (reading != null) {
            reading.apply(data, from, to);
        }
    }

    /** Encrypts outgoing payload in place. */
    public void encrypt(byte[] data) {
        encrypted(data);
    }
}
