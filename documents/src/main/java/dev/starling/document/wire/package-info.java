/**
 * How shared documents are written: the values and streams of lib0, and the two formats of Yjs 13's updates. See docs/protocol/documents.md.
 *
 * <p>Values are those of JavaScript: {@code null}, {@link dev.starling.document.wire.Undefined}, Boolean, Long and Double (whole numbers
 * are Long, but for −0), BigInteger, String, {@link dev.starling.core.Bytes}, List, and Map with text as keys.
 */
@NullMarked
package dev.starling.document.wire;

import org.jspecify.annotations.NullMarked;
