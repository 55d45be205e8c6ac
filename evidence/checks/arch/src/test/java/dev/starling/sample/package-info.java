/**
 * Three extensions that use only Starling's public API.
 *
 * <ul>
 *   <li>{@link dev.starling.sample.StatusProtocol} is a protocol whose streams are served by state machines.
 *   <li>{@link dev.starling.sample.MemoryTransport} connects the peers of one process.
 *   <li>{@link dev.starling.sample.RelayTransport} tunnels a connection through a third peer.
 * </ul>
 */
@NullMarked
package dev.starling.sample;

import org.jspecify.annotations.NullMarked;
