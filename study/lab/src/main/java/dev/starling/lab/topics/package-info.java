/**
 * Simulates hundreds of hosts in a gossipsub topic, using the production state machines on links with latency and
 * bandwidth.
 */
@NullMarked
package dev.starling.lab.topics;

import org.jspecify.annotations.NullMarked;
