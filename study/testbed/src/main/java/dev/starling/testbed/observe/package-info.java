/**
 * Observations of a running testbed: peers and links that come and go, messages from sending to arrival, publications
 * and deliveries. In both worlds, the jobs write them to a bounded log that any number of readers follow at their own
 * pace without slowing the network.
 */
@NullMarked
package dev.starling.testbed.observe;

import org.jspecify.annotations.NullMarked;
