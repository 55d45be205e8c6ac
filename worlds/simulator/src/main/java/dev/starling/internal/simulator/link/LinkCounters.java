package dev.starling.internal.simulator.link;

import java.util.SortedMap;
import java.util.TreeMap;

/** The counters for one peer's byte streams. */
public final class LinkCounters {
    private final SortedMap<String, Long> byCode = new TreeMap<>();
    private long dialed;
    private long accepted;
    private long open;
    private long sentBytes;
    private long receivedBytes;

    /** Counts a successful dial. */
    public void dialed() {
        dialed++;
    }

    public void accepted() {
        accepted++;
    }

    public void opened() {
        open++;
    }

    public void closed(String code) {
        open--;
        byCode.merge("links-closed-" + code, 1L, Long::sum);
    }

    public void failed(String code) {
        byCode.merge("dials-failed-" + code, 1L, Long::sum);
    }

    public void sent(int bytes) {
        sentBytes += bytes;
    }

    public void received(int bytes) {
        receivedBytes += bytes;
    }

    public SortedMap<String, Long> counters(int listening, int dialing) {
        SortedMap<String, Long> counters = new TreeMap<>(byCode);
        counters.put("links-open", open);
        counters.put("links-listening", (long) listening);
        counters.put("links-dialing", (long) dialing);
        counters.put("links-dialed", dialed);
        counters.put("links-accepted", accepted);
        counters.put("link-bytes-out", sentBytes);
        counters.put("link-bytes-in", receivedBytes);
        return counters;
    }
}
