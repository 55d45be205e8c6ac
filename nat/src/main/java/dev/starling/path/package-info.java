/**
 * Two hosts at home find a way for datagrams between them, through NATs that plain hole punching does not pass (docs/protocol/path.md).
 * They are connected by way of a relay and talk over it.
 *
 * <pre>
 *   LOOKING ──► what do reflectors see of one socket, and, where each sees another port, of sixteen?
 *      │        both tell each other
 *   TRYING  ──► both ask each other's endpoint, and send the shots of {@link dev.starling.nat.traversal.Spray}
 *      │        whoever is asked answers; an answer proves the way
 *   FOUND   ──► one side chooses, and says so over the relay; both hand the two ports on, to QUIC
 * </pre>
 *
 * {@link dev.starling.path.PathMachine} is one side of one attempt. How NATs are passed is decided by {@code dev.starling.nat.traversal}, as it
 * is for the Stream Relay Protocol.
 */
@NullMarked
package dev.starling.path;

import org.jspecify.annotations.NullMarked;
