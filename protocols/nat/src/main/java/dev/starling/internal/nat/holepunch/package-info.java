/**
 * UDP hole punching between two hosts whose NATs defeat plain hole punching (docs/protocol/path.md). The hosts
 * coordinate over their relayed connection.
 *
 * <pre>
 *   LOOKING ──► each side queries STUN reflectors from one socket, and from sixteen more if the mapping is hard
 *      │        the sides exchange the results
 *   TRYING  ──► both probe the other's endpoint, and send the probes of a {@link dev.starling.internal.nat.traversal.PortSpray}
 *      │        each probe gets a response, which validates the path
 *   FOUND   ──► one side selects the path and announces it over the relay; both hand the two ports to QUIC
 * </pre>
 *
 * <p>{@link dev.starling.internal.nat.holepunch.PathMachine} is one side of one attempt. The traversal strategy comes from
 * {@code dev.starling.internal.nat.traversal}, which the Stream Relay Protocol uses too.
 */
@NullMarked
package dev.starling.internal.nat.holepunch;

import org.jspecify.annotations.NullMarked;
