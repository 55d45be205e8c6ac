package dev.starling.net.torrent;

/**
 * The latest status of one source of peers or data. Immutable.
 *
 * @param kind {@code tracker}, {@code web seed}, {@code DHT} or {@code peers}
 * @param url the URL without its password; empty for the DHT and the peers
 * @param status a human-readable status, which may quote the remote side
 * @param failed whether the last request failed
 */
public record TorrentSource(String kind, String url, String status, boolean failed) {
    /** Returns the source and its status as one line for humans. */
    public String describe() {
        return kind + (url.isEmpty() ? "" : " " + url) + ": " + status;
    }
}
