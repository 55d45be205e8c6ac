package dev.starling.net.discovery;

import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrInput;
import dev.starling.discovery.DnsaddrOutput;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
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
    Future<?> query(DnsaddrOutput.Lookup lookup, Consumer<? super DnsaddrInput> answer) {
        Promise<DnsaddrInput> asked = loop.newPromise();
        asked.addListener((Future<DnsaddrInput> done) -> {
            if (done.isSuccess()) {
                answer.accept(done.getNow());
            }
        });
        try {
            threads.execute(() -> asked.trySuccess(resolve(lookup)));
        } catch (RejectedExecutionException tooMany) {
            asked.trySuccess(new DnsaddrInput.NoAnswer(lookup.lookup(), "too many names are looked up at once"));
        }
        return asked;
    }

    private DnsaddrInput resolve(DnsaddrOutput.Lookup lookup) {
        boolean v4 = lookup.kind() == DnsaddrOutput.Kind.A;
        try {
            List<IpAddress> found = Arrays.stream(InetAddress.getAllByName(lookup.name()))
                    .map(address -> IpAddress.of(address.getAddress()))
                    .filter(ip -> ip.v4() == v4)
                    .distinct()
                    .toList();
            return found.isEmpty()
                    ? new DnsaddrInput.NoAnswer(lookup.lookup(), "it has no " + (v4 ? "IPv4" : "IPv6") + " address")
                    : new DnsaddrInput.Addresses(lookup.lookup(), found);
        } catch (UnknownHostException e) {
            String text = String.valueOf(e.getMessage());
            // These are the texts of EAI_AGAIN in glibc, Windows and musl.
            boolean silent = text.equals(lookup.name())
                    ? serversSilent
                    : text.matches("(?is).*(temporary (failure|error)|try again).*");
            serversSilent = silent;
            return new DnsaddrInput.NoAnswer(
                    lookup.lookup(),
                    silent ? "the name servers do not answer" : "there is no such name, or it has no address");
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
