/**
 * The streams and timers of the QUIC model in a strict simulation (ADR 53). Its frames travel on a connection of
 * {@code sim.tcp}, which provides loss recovery and congestion control, and which NATs treat as UDP.
 */
@NullMarked
package dev.starling.sim.quic;

import org.jspecify.annotations.NullMarked;
