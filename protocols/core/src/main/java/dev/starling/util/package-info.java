/**
 * Code that several modules share: time units, ports, excerpts for messages, a bounded map, fair eviction, descriptive
 * statistics, and the decoders for DER, CBOR and varints. This package is not public API.
 */
@NullMarked
package dev.starling.util;

import org.jspecify.annotations.NullMarked;
