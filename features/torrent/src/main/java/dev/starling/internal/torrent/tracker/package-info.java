/**
 * BitTorrent tracker clients and servers (BEP 3, 7, 12, 15, 23, 41, 48).
 *
 * <pre>
 *  Announcer ── one tracker of each tier ──►  HTTP: HttpTracker          ──►  peers, and the next interval
 *                                             UDP:  UdpTrackerMachine
 *  TrackerTable: a tracker's state            UDP:  UdpTrackerServer
 * </pre>
 */
@NullMarked
package dev.starling.internal.torrent.tracker;

import org.jspecify.annotations.NullMarked;
