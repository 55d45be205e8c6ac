/**
 * Blocks and the links between them (ipld.io/specs): hashing, the data model, the codecs dag-pb, DAG-CBOR, DAG-JSON, CBOR and
 * JSON, and CAR files of versions 1 and 2. Selectors, schemas and the index of CARv2 are left out.
 *
 * <p>A block is a heap {@link java.nio.ByteBuffer}, usually a view into the message that carried it. No method changes the position or the
 * content of such a buffer. Decoders throw {@link java.lang.IllegalArgumentException} for malformed input.
 */
@NullMarked
package dev.starling.internal.ipfs.ipld;

import org.jspecify.annotations.NullMarked;
