package dev.starling.internal.ipfs.bitswap;

/**
 * The limits of Bitswap. Sizes are in bytes and times in nanoseconds.
 *
 * @param requestsPerSourceMax the want-blocks in flight to one source. Kubo and Helia silently drop wants beyond 1,024
 * @param windowBytesMin the smallest window of a source; one request is always allowed
 * @param windowBytesFirst the window of a source that has sent nothing yet
 * @param windowBytesMax the largest window, which fills 1 Gbit/s at 130 ms
 * @param queueDelayNs a window shrinks while blocks take this much longer than the source's fastest one
 * @param silenceNs a source that sends nothing for this long loses its requests; 5 s as in Kubo
 * @param wantsPerPeerMax the wants that the server remembers for one peer; 1,024 as in Kubo
 * @param jobsMax the responses that are read from the store at the same time
 * @param backlogPerPeerBytes no further response is read for a peer while this much waits in its stream
 * @param backlogBytes the same for all peers together
 */
public record BitswapConfig(
        int requestsPerSourceMax,
        int windowBytesMin,
        int windowBytesFirst,
        int windowBytesMax,
        long queueDelayNs,
        long silenceNs,
        int wantsPerPeerMax,
        int jobsMax,
        int backlogPerPeerBytes,
        int backlogBytes) {
    public static final BitswapConfig DEFAULT = new BitswapConfig(
            768, 64 << 10, 4 << 20, 16 << 20, 500_000_000L, 5_000_000_000L, 1024, 8, 3 << 19, 64 << 20);

    /** Returns a copy with another limit for the responses that wait for all peers together. */
    public BitswapConfig backlogBytes(long bytes) {
        return new BitswapConfig(
                requestsPerSourceMax,
                windowBytesMin,
                windowBytesFirst,
                windowBytesMax,
                queueDelayNs,
                silenceNs,
                wantsPerPeerMax,
                jobsMax,
                backlogPerPeerBytes,
                (int) Math.min(Integer.MAX_VALUE, bytes));
    }
}
