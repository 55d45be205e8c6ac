package dev.starling.programs.bittorrent;

/**
 * The latest answer of one source of peers or data.
 *
 * @param kind {@code tracker}, {@code web seed}, {@code DHT} or {@code peers}
 * @param url without its password; empty for the DHT and the peers
 * @param status for people; it may quote the remote side
 * @param failed whether the last request failed
 */
public record TorrentSource(String kind, String url, String status, boolean failed) {}
