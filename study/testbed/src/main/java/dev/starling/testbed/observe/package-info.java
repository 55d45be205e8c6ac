/**
 * Observations of a running testbed: peers and links that come and go, messages from sending to arrival, publications
 * and deliveries. In both worlds, the jobs write them to a bounded log that any number of readers follow at their own
 * pace without slowing the network.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.observe;

import org.jspecify.annotations.NullMarked;
