/**
 * Simulation testing with JUnit: many seeds, random faults, invariants, and a minimal schedule for each failure. The artifact is
 * {@code dev.starling:starling-junit}.
 *
 * <p>Start with {@link dev.starling.junit.SimulationTest} and {@link dev.starling.junit.Simulation}.
 * {@link dev.starling.junit.PublicIpfsNetwork} is a model of the public IPFS network.
 *
 * <pre>{@code
 * class ReconnectTest {
 *     @SimulationTest(seeds = 200)
 *     void the_peer_finds_its_seed_again(Simulation simulation) {
 *         Node laptop = simulation.node("laptop", node -> node.openPeer().handle("/hello/1.0.0", stream -> {}));
 *         simulation.runWithFaults(Duration.ofMinutes(1));
 *         simulation.eventually("it is connected", Duration.ofMinutes(2),
 *                 () -> laptop.peer().filter(open -> !open.connections().isEmpty()).isPresent());
 *     }
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.junit;

import org.jspecify.annotations.NullMarked;
