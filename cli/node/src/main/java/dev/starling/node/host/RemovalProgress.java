package dev.starling.node.host;

import java.util.List;

/**
 * How far a removal from the fleet has spread.
 *
 * @param unconfirmed the names of the members that are not known to have stored it
 * @param seeds the addresses of the seeds that have stored it durably for this host
 */
public record RemovalProgress(List<String> unconfirmed, List<String> seeds) {}
