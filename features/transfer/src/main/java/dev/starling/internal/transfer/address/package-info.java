/** Parses the addresses of the servers of a transfer. */
@NullMarked
package dev.starling.internal.transfer.address;

import org.jspecify.annotations.NullMarked;
