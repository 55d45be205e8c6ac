package dev.starling.internal.core.crypto;

import dev.starling.internal.core.util.DerReader;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.function.Consumer;

/** Writes the subset of ASN.1 DER (X.690 §10) that certificates need. */
final class DerWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    DerWriter element(int tag, byte[] content) {
        out.write(tag);
        int length = content.length;
        if (length < 0x80) {
            out.write(length);
        } else if (length < 0x100) {
            out.write(0x81);
            out.write(length);
        } else {
            out.write(0x82);
            out.write(length >> 8);
            out.write(length);
        }
        out.writeBytes(content);
        return this;
    }

    DerWriter constructed(int tag, Consumer<DerWriter> content) {
        DerWriter inner = new DerWriter();
        content.accept(inner);
        return element(tag, inner.toArray());
    }

    DerWriter sequence(Consumer<DerWriter> content) {
        return constructed(DerReader.SEQUENCE, content);
    }

    DerWriter integer(BigInteger value) {
        return element(DerReader.INTEGER, value.toByteArray());
    }

    DerWriter octets(byte[] content) {
        return element(DerReader.OCTET_STRING, content);
    }

    /** Writes a BIT STRING of whole bytes, with no unused bits. */
    DerWriter bits(byte[] content) {
        byte[] withCount = new byte[1 + content.length];
        System.arraycopy(content, 0, withCount, 1, content.length);
        return element(DerReader.BIT_STRING, withCount);
    }

    /** Writes bytes that are already DER-encoded. */
    DerWriter raw(byte[] der) {
        out.writeBytes(der);
        return this;
    }

    byte[] toArray() {
        return out.toByteArray();
    }
}
