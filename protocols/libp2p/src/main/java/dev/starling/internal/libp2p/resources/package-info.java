/**
 * The resource manager, modelled on go-libp2p's. It limits connections, streams and buffer memory in nested scopes. A
 * reservation succeeds in every scope of its chain or in none.
 *
 * <pre>
 *   new connection            connection ─► transient ─► system
 *   authenticated connection  connection ─► peer ─► system
 *   new stream                stream ─► connection ─► peer ─► system, and transient
 *   negotiated stream         stream ─► connection ─► peer ─► system, and protocol, and protocol per peer
 * </pre>
 *
 * <p>Unlike the rest of this module, this package is thread-safe, because connections run on several event loops. It
 * contains no state machine, and no machine depends on the order in which threads reserve resources.
 */
@NullMarked
package dev.starling.internal.libp2p.resources;

import org.jspecify.annotations.NullMarked;
