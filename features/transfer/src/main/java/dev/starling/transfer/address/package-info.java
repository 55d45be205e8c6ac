/** Parses the addresses of the servers of a transfer. This package is not public API. */
@NullMarked
package dev.starling.transfer.address;

import org.jspecify.annotations.NullMarked;
