/**
 * Shows what an application's peers do on a web page, in the real and the simulated world.
 *
 * <p>Start with {@link dev.starling.inspector.Inspector}.
 *
 * <pre>{@code
 * Inspector inspector = Inspector.of(world);
 * inspector.add("alice", peer);
 * System.out.println(inspector.serve());
 * }</pre>
 */
@NullMarked
package dev.starling.inspector;

import org.jspecify.annotations.NullMarked;
