/**
 * Defines what Starling's own modules see of a world, a peer, a host, a connection, a stream and a store. Each type extends the public
 * one, and its method {@code of} converts to it.
 */
@NullMarked
package dev.starling.internal.host.spi;

import org.jspecify.annotations.NullMarked;
