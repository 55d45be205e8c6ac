package dev.starling.internal.sockets.discovery;

import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput.Lookup;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.FutureListener;
import io.netty.util.concurrent.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes a name server usable that is always slower than the limits of a query or a resolution. A query without a prompt
 * response is repeated once with a long timeout. That repetition outlasts its resolution, and its response serves the
 * caller's next attempt. Longer limits would instead delay the recovery from a lost packet. Confined to the event loop.
 */
final class SlowQueries implements AutoCloseable {
    /** The timeout of a repetition, and the time for which its records are kept. */
    private static final long LONG_MS = 60_000;

    private static final int REPETITIONS_MAX = 64;

    private final EventLoop loop;
    private final long promptMs;
    private final DnsLookups first;
    private final DnsLookups second;
    /** The repetitions, by their lookups with the number 0. */
    private final Map<Lookup, Promise<LookupResult>> repetitions = new HashMap<>();

    SlowQueries(EventLoop loop, DnsSettings settings) {
        this.loop = loop;
        promptMs = settings.queryTimeoutMs() / 3;
        first = new DnsLookups(loop, settings);
        second = new DnsLookups(loop, settings.queryTimeoutMs(LONG_MS));
    }

    /** See {@link DnsLookups#query}. */
    Future<?> query(Lookup lookup, Consumer<? super LookupResult> answer) {
        Lookup question = new Lookup(0, lookup.kind(), lookup.name());
        Promise<LookupResult> result = loop.newPromise();
        follow(question, result);
        if (!result.isDone()) {
            Future<?> query = first.query(question, result::trySuccess);
            Future<?> timer = loop.schedule(() -> repeat(question, result), promptMs, TimeUnit.MILLISECONDS);
            result.addListener(done -> {
                query.cancel(false);
                timer.cancel(false);
            });
        }
        return result.addListener(done -> {
            if (done.isSuccess()) {
                LookupResult found = result.getNow();
                answer.accept(new LookupResult(
                        numbered(found.input(), lookup.lookup()), found.conclusive(), found.expiresNs()));
            }
        });
    }

    private void repeat(Lookup question, Promise<LookupResult> result) {
        if (!repetitions.containsKey(question) && repetitions.size() < REPETITIONS_MAX) {
            Promise<LookupResult> repetition = loop.newPromise();
            repetitions.put(question, repetition);
            Future<?> prompt = loop.schedule(() -> {}, promptMs, TimeUnit.MILLISECONDS);
            second.query(question, response -> {
                if (response.input() instanceof DnsaddrInput.NoAnswer) {
                    repetitions.remove(question);
                } else {
                    repetition.setSuccess(response);
                    // After a prompt response, the first query was merely lost, and keeping the records would delay a
                    // failover.
                    loop.schedule(
                            () -> repetitions.remove(question), prompt.isDone() ? LONG_MS : 0, TimeUnit.MILLISECONDS);
                }
            });
        }
        follow(question, result);
    }

    private void follow(Lookup question, Promise<LookupResult> result) {
        Promise<LookupResult> repetition = repetitions.get(question);
        if (repetition != null) {
            FutureListener<LookupResult> forward = done -> result.trySuccess(done.getNow());
            repetition.addListener(forward);
            result.addListener(done -> repetition.removeListener(forward));
        }
    }

    private static DnsaddrInput numbered(DnsaddrInput response, int number) {
        if (response instanceof DnsaddrInput.Texts found) {
            return new DnsaddrInput.Texts(number, found.texts());
        }
        return response instanceof DnsaddrInput.Addresses found
                ? new DnsaddrInput.Addresses(number, found.ips())
                : new DnsaddrInput.NoAnswer(number, ((DnsaddrInput.NoAnswer) response).reason());
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }
}
