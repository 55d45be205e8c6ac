/** Implements the ciphers, hashes, curves, certificates and key formats that the protocols use. */
@NullMarked
package dev.starling.internal.core.crypto;

import org.jspecify.annotations.NullMarked;
