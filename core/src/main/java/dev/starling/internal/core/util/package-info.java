/**
 * Code that several modules share: time units, ports, excerpts for messages, a bounded map, fair eviction, descriptive
 * statistics, and the decoders for DER, CBOR and varints.
 */
@NullMarked
package dev.starling.internal.core.util;

import org.jspecify.annotations.NullMarked;
