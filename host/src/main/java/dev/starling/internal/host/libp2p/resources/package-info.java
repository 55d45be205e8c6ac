/** Reserves and releases the resources of connections and streams within the host's limits. */
@NullMarked
package dev.starling.internal.host.libp2p.resources;

import org.jspecify.annotations.NullMarked;
