/**
 * A seed: the publicly reachable node through which peers behind NATs find and reach each other.
 * {@link dev.starling.seed.Seed#start} runs the services of {@code starling seed --all} in the real or the simulated world.
 *
 * <pre>{@code
 * try (Seed seed = Seed.start(world)) {
 *     Peer client = world.peer(options -> options.bootstrap(seed.address()));
 *     client.awaitReachable(Duration.ofSeconds(10));
 * }
 * }</pre>
 *
 * <p>A seed is thread-safe. Starting and closing it block, so do not call them on an event loop.
 */
@NullMarked
package dev.starling.seed;

import org.jspecify.annotations.NullMarked;
