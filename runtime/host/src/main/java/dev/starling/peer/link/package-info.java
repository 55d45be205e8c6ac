/**
 * Defines the transport interfaces that both worlds implement: byte streams, datagram sockets and event loops. A
 * {@link dev.starling.peer.link.Link} is a socket or a WebSocket in the real world and a modelled connection in the
 * simulator. Its {@link dev.starling.peer.link.LinkHandler} does not depend on which one it is.
 *
 * <pre>
 *   Transport.dial ──► Dialing ──► LinkAcceptor.accepted(link) ─► LinkHandler: received, sent, ended, closed
 *   Transport.listen ─► Listening ─►        "
 * </pre>
 *
 * <p><b>Threading.</b> Every link belongs to one {@link dev.starling.peer.link.LinkLoop}. Its methods must be called on
 * that event loop, and its acceptor and handler are called there. Each peer also has the host's event loop,
 * {@link dev.starling.peer.link.LinkDriver#hostLoop()}, which may differ from the loops of its links. A datagram machine
 * runs on the event loop of its {@link dev.starling.peer.link.DatagramRun}. No code on an event loop may block.
 *
 * <p><b>Extension API.</b> It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.peer.link;

import org.jspecify.annotations.NullMarked;
