package dev.starling.testbed.live;

import dev.starling.testbed.SnapshotResult;
import java.util.List;

/**
 * A snapshot that was requested by a command.
 *
 * @param initiator the number of the peer that started it
 * @param running the peers that were running then, whether or not it reached them
 */
public record TakenSnapshot(int initiator, SnapshotResult result, List<Integer> running) {}
