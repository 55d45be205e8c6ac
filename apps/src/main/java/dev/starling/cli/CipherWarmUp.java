package dev.starling.cli;

import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.core.crypto.AesWarmUp;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.ByteBuffer;

/**
 * Warms up AES-GCM in the JIT compiler while a bulk transfer is still connecting. The JVM uses the processor's AES
 * instructions only in optimized code, and encryption is about a hundred times slower until then. This replaces {@link AesWarmUp}
 * for file transfers, which also need their copies and hashes optimized.
 */
final class CipherWarmUp {
    /** The JIT compiler counts calls, not bytes. The launcher lowers its thresholds. */
    private static final int MESSAGES = 1000;

    /** Long enough to take the same branches as a full record, which ends one byte after a block boundary. */
    private static final int MESSAGE_BYTES = 513;

    private static final int HASH_BLOCK_BYTES = 64;

    private CipherWarmUp() {}

    static void begin() {
        AesWarmUp.skip();
        Thread.ofPlatform().daemon().name("cipher warm-up").start(CipherWarmUp::run);
    }

    private static void run() {
        byte[] key = new byte[AesGcm.KEY_BYTES];
        byte[] iv = new byte[AesGcm.IV_BYTES];
        AesGcm sealing = new AesGcm(key, iv);
        AesGcm opening = new AesGcm(key, iv);
        byte[] header = new byte[5];
        byte[] sealed = new byte[MESSAGE_BYTES + AesGcm.TAG_BYTES];
        byte[] opened = new byte[sealed.length];
        ByteBuffer direct = ByteBuffer.allocateDirect(sealed.length);
        Hashes.Running hash = new Hashes.Running();
        for (int i = 0; i < MESSAGES; i++) {
            sealing.seal(i, header, 0, header.length, sealed, 0, MESSAGE_BYTES, sealed, 0);
            opening.open(i, header, 0, header.length, sealed, 0, sealed.length, opened, 0);
            // The copies to and from sockets and files need the same warm-up.
            direct.clear().put(ByteBuffer.wrap(sealed));
            ByteBuffer.wrap(opened).put(direct.flip());
            direct.flip().get(opened);
            // Pieces from an earlier attempt or from other receivers are hashed, 1 MiB per call.
            hash.update(opened, 0, HASH_BLOCK_BYTES);
        }
    }
}
