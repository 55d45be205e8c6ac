/**
 * The encoding of shared documents: the primitives of lib0, and the two update formats of Yjs 13. See
 * docs/protocol/documents.md.
 *
 * <p>JavaScript values are represented as {@code null}, {@link dev.starling.internal.documents.wire.Undefined}, Boolean, Long
 * (for whole numbers other than −0), Double, BigInteger, String, {@link dev.starling.core.Bytes}, List, and Map with
 * string keys.
 */
@NullMarked
package dev.starling.internal.documents.wire;

import org.jspecify.annotations.NullMarked;
