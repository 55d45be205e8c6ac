/**
 * Trackers: servers that know who takes part in a swarm (BEP 3, 7, 12, 15, 23, 41, 48).
 *
 * <pre>
 *  Announcer ── Ask: one tracker of each tier ──►  HTTP: HttpTracker          ──►  Answer: peers, and when to ask again
 *                                                  UDP:  UdpTrackerMachine
 *  TrackerTable: what a tracker keeps              UDP:  UdpTrackerServer
 * </pre>
 */
@NullMarked
package dev.starling.bittorrent.tracker;

import org.jspecify.annotations.NullMarked;
