package dev.starling.bittorrent.wire;

/**
 * The RC4 cipher for MSE. It is cryptographically broken and serves only for obfuscation. If a peer requires it, every byte of a torrent
 * passes through it, and the JDK's and BouncyCastle's versions reach at most three quarters of this one's rate.
 */
final class Rc4 {
    private static final int SKIPPED = 1024;

    private final int[] box = new int[256];
    private int i;
    private int j;

    Rc4(byte[] key) {
        for (int n = 0; n < box.length; n++) {
            box[n] = n;
        }
        int at = 0;
        for (int n = 0; n < box.length; n++) {
            at = at + box[n] + (key[n % key.length] & 0xff) & 0xff;
            int one = box[n];
            box[n] = box[at];
            box[at] = one;
        }
        apply(new byte[SKIPPED], 0, SKIPPED);
    }

    /** Encrypts or decrypts in place. */
    void apply(byte[] data, int from, int to) {
        int[] all = box;
        int a = i;
        int b = j;
        for (int n = from; n < to; n++) {
            a = a + 1 & 0xff;
            int one = all[a];
            b = b + one & 0xff;
            int other = all[b];
            all[a] = other;
            all[b] = one;
            data[n] ^= (byte) all[one + other & 0xff];
        }
        i = a;
        j = b;
    }
}
