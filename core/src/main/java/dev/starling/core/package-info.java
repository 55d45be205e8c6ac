/**
 * Defines the sans-IO state machine abstraction that all protocols implement and that both the real and the simulated
 * world drive.
 *
 * <p>A protocol implements {@link dev.starling.core.Machine} and gets time, randomness and an output queue from its
 * {@link dev.starling.core.Env}. The package also contains the input and output types for datagram and stream
 * protocols, byte strings, IP addresses and tracing types. Nothing in it opens a socket, reads a clock or generates randomness.
 *
 * <p>A driver calls a machine on its event loop, one input at a time, so a machine needs no locks and must never block.
 *
 * <p>It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.core;

import org.jspecify.annotations.NullMarked;
