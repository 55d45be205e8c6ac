/**
 * Provides a lightweight simulator for overlay protocols with up to millions of identical peers, in virtual time that
 * is divided into ticks. {@link dev.starling.internal.simulator.Simulator} models sites, NATs and bandwidth for thousands of peers.
 * This package models only latency and loss, and needs a few tens of bytes per peer.
 *
 * <p>It runs the same state machines as the real network ({@link dev.starling.internal.core.overlay.OverlayInput}). Within a tick, each
 * peer receives its inputs in the order in which they were scheduled, and the order of peers is fixed, so a run is a
 * function of its seed. {@link dev.starling.lab.crowd.RunSeeds} provides independent random streams for the topology,
 * failures, loss, latency and each peer's machine.
 */
@NullMarked
package dev.starling.lab.crowd;

import org.jspecify.annotations.NullMarked;
