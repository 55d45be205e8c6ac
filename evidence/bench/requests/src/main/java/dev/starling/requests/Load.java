package dev.starling.requests;

import dev.starling.internal.core.util.Statistics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Runs callers on virtual threads. Each sends its next request when it has checked the previous response. */
final class Load {
    static final int REQUEST_BYTES = 100;

    private Load() {}

    /** Returns the fields of the reply to {@code measure}. Each caller sends at least one request. */
    static Map<String, Number> measure(UnaryOperator<byte[]> client, int callers, Duration duration) {
        long beganNs = System.nanoTime();
        List<CompletableFuture<LongStream>> running = IntStream.range(0, callers)
                .mapToObj(caller -> CompletableFuture.supplyAsync(
                        () -> callUntil(client, caller, beganNs + duration.toNanos()), Thread::startVirtualThread))
                .toList();
        List<LongStream> results = running.stream().map(CompletableFuture::join).toList();
        long elapsedNs = System.nanoTime() - beganNs;
        long[] timesNs = results.stream().flatMapToLong(times -> times).sorted().toArray();
        return Map.of(
                "requests", timesNs.length,
                "seconds", elapsedNs / 1e9,
                "medianUs", Statistics.quantile(timesNs, 0.5) / 1e3,
                "p99Us", Statistics.quantile(timesNs, 0.99) / 1e3);
    }

    private static LongStream callUntil(UnaryOperator<byte[]> client, int caller, long endNs) {
        LongStream.Builder timesNs = LongStream.builder();
        long nowNs = System.nanoTime();
        do {
            long sentNs = nowNs;
            byte[] request = ByteBuffer.allocate(REQUEST_BYTES)
                    .putInt(caller)
                    .putLong(sentNs)
                    .array();
            if (!Arrays.equals(client.apply(request), request)) {
                throw new IllegalStateException("a response differs from its request");
            }
            nowNs = System.nanoTime();
            timesNs.add(nowNs - sentNs);
        } while (nowNs - endNs < 0);
        return timesNs.build();
    }
}
