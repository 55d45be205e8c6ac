/** Encodes protobuf messages, varints and length-prefixed frames. */
@NullMarked
package dev.starling.internal.core.encoding;

import org.jspecify.annotations.NullMarked;
