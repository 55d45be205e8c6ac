package dev.starling.testbed.live;

import dev.starling.testbed.SnapshotResult;

/**
 * A snapshot that was requested by a command.
 *
 * @param initiator the number of the peer that started it
 */
public record TakenSnapshot(int initiator, SnapshotResult result) {}
