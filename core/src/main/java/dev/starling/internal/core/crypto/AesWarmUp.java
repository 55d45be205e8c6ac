package dev.starling.internal.core.crypto;

import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes the JIT compiler optimize AES-GCM early in the first bulk transfer. The JVM uses the processor's cipher instructions only in optimized
 * code, and it counts calls instead of bytes, so tens of megabytes in large records would pass through slow code. Each of the first
 * large records is therefore followed by many calls that encrypt one block of zeros with a separate cipher.
 *
 * <p>This needs no thread, and costs nothing in a process without bulk data. Threads may race for the count, because no result depends on it.
 */
public final class AesWarmUp {
    private static final int RECORD_BYTES_MIN = 4096;
    private static final int BLOCK_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int CALLS_PER_RECORD = 2000;

    /** A process that ends after a few large records would not gain anything. */
    private static final int RECORDS_SKIPPED = 8;

    /** The calls are spread over time, because they count only once the first compiler has finished. */
    private static final int RECORDS_MAX = 64;

    private static final AesWarmUp OF_PROCESS = new AesWarmUp();

    private int records;

    AesWarmUp() {}

    /** Ends the warm-up, for a process that performs its own. */
    public static void skip() {
        OF_PROCESS.records = RECORDS_MAX;
    }

    /** Reports a record that the cipher processes. */
    public static void onRecord(int bytes) throws GeneralSecurityException {
        if (OF_PROCESS.countRecord(bytes)) {
            encryptZeros();
        }
    }

    /** Returns whether the additional calls should follow this record. */
    boolean countRecord(int bytes) {
        return records < RECORDS_MAX
                && bytes >= RECORD_BYTES_MIN
                && !SimulationScope.isActive()
                && ++records > RECORDS_SKIPPED;
    }

    private static void encryptZeros() throws GeneralSecurityException {
        Cipher cipher = JdkCrypto.cipher(JdkCrypto.AES_GCM);
        byte[] zeros = new byte[BLOCK_BYTES];
        byte[] discarded = new byte[2 * BLOCK_BYTES];
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(zeros, "AES"),
                new GCMParameterSpec(Byte.SIZE * BLOCK_BYTES, new byte[NONCE_BYTES]));
        for (int i = 0; i < CALLS_PER_RECORD; i++) {
            cipher.update(zeros, 0, BLOCK_BYTES, discarded, 0);
        }
    }
}
