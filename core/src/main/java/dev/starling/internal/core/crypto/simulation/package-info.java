/** Lets simulations reuse the results of cryptographic functions (docs/adr/0054). Real peers never use these caches. */
@NullMarked
package dev.starling.internal.core.crypto.simulation;

import org.jspecify.annotations.NullMarked;
