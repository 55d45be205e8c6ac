/**
 * Decides which connections to a peer work, and when to dial it again ({@code docs/protocol/liveness.md}). A host runs one
 * {@link dev.starling.internal.libp2p.liveness.LivenessMachine} for each peer that it needs or has a reason to probe.
 */
@NullMarked
package dev.starling.internal.libp2p.liveness;

import org.jspecify.annotations.NullMarked;
