package dev.starling.internal.sockets.discovery;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Resolves names with the system's resolver, so that the hosts file, search domains and container names work as they do
 * for other programs. That call blocks, so it runs in a thread pool.
 */
final class SystemResolver implements AutoCloseable {
    private static final int THREADS_MAX = 8;
    private static final int WAITING_MAX = 256;

    private final EventLoop loop;
    private final ThreadPoolExecutor threads;

    /** Whether the last failure was temporary. The JDK repeats a failure for ten seconds, but without its reason. */
    private volatile boolean serversSilent;

    SystemResolver(EventLoop loop) {
        this.loop = loop;
        threads = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = new Thread(task, "starling-names");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Looks up the addresses of one family.
     *
     * @param answer called on the event loop, unless the future is cancelled first
     */
    Future<?> query(DnsaddrOutput.Lookup lookup, Consumer<? super LookupResult> answer) {
        Promise<LookupResult> asked = loop.newPromise();
        Runnable task = () -> asked.trySuccess(resolve(lookup));
        asked.addListener((Future<LookupResult> done) -> {
            if (done.isSuccess()) {
                answer.accept(done.getNow());
            } else {
                // An abandoned lookup must not delay those behind it.
                threads.remove(task);
            }
        });
        try {
            threads.execute(task);
        } catch (RejectedExecutionException tooMany) {
            asked.trySuccess(LookupResult.failed(lookup.lookup(), "too many names are looked up at once"));
        }
        return asked;
    }

    private LookupResult resolve(DnsaddrOutput.Lookup lookup) {
        boolean v4 = lookup.kind() == DnsaddrOutput.Kind.A;
        try {
            List<IpAddress> found = Arrays.stream(InetAddress.getAllByName(lookup.name()))
                    .map(address -> IpAddress.of(address.getAddress()))
                    .filter(ip -> ip.v4() == v4)
                    .distinct()
                    .toList();
            return found.isEmpty()
                    ? LookupResult.failed(lookup.lookup(), "it has no " + (v4 ? "IPv4" : "IPv6") + " address")
                    : LookupResult.of(new DnsaddrInput.Addresses(lookup.lookup(), found), Duration.ZERO);
        } catch (UnknownHostException e) {
            // An error that is not recognized leaves open whether the name exists.
            boolean silent = lookup.name().equals(e.getMessage()) ? serversSilent : Errno.of(e) != Errno.EAI_NONAME;
            serversSilent = silent;
            return silent
                    ? LookupResult.unanswered(lookup.lookup())
                    : LookupResult.failed(lookup.lookup(), "there is no such name, or it has no address");
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
