package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Resolves the DNS names in multiaddrs concurrently. Runs on the host's event loop. */
final class NameResolver {
    /** The maximum number of names in one request. Further names are skipped. */
    private static final int NAMES_MAX = 8;

    /** The maximum number of concurrent lookups over all requests. */
    private static final int RUNNING_MAX = 64;

    private final TransportRegistry links;
    private final LinkLoop home;
    private int running;

    NameResolver(TransportRegistry links) {
        this.links = links;
        home = links.hostLoop();
    }

    static boolean hasDnsName(Multiaddr address) {
        return DnsaddrMachine.isNamed(address);
    }

    int running() {
        return running;
    }

    /**
     * The result of a request.
     *
     * @param found the addresses of each name that has been resolved
     * @param problemsByName human-readable descriptions of the failures
     * @param hasUnanswered whether a lookup failed without a response, so that the name may still exist
     */
    record Result(
            Map<Multiaddr, List<Multiaddr>> found, Map<Multiaddr, List<String>> problemsByName, boolean hasUnanswered) {
        List<Multiaddr> all() {
            return found.values().stream().flatMap(List::stream).distinct().toList();
        }

        List<String> problems() {
            return problemsByName.values().stream().flatMap(List::stream).toList();
        }
    }

    /**
     * Resolves the names.
     *
     * @param timeoutNs the timeout, after which unfinished lookups are abandoned
     * @param each receives each address once, with its name, as soon as it is known
     * @param answer called once unless the request is cancelled, possibly inside this call
     */
    Lookup resolve(
            List<Multiaddr> named,
            long timeoutNs,
            BiConsumer<Multiaddr, List<Multiaddr>> each,
            Consumer<Result> answer) {
        Lookup lookup = new Lookup(each, answer);
        lookup.begin(named, timeoutNs);
        return lookup;
    }

    /** The lookups of one request. */
    final class Lookup {
        private final BiConsumer<Multiaddr, List<Multiaddr>> each;
        private final Consumer<Result> answer;
        private final Map<Multiaddr, Resolving> open = new LinkedHashMap<>();
        private final Map<Multiaddr, List<Multiaddr>> found = new LinkedHashMap<>();
        private final Map<Multiaddr, List<String>> problems = new LinkedHashMap<>();
        private final LinkLoop.Timer timer = home.timer(this::onTimeout);
        private boolean over;
        private boolean unanswered;

        private Lookup(BiConsumer<Multiaddr, List<Multiaddr>> each, Consumer<Result> answer) {
            this.each = each;
            this.answer = answer;
        }

        private void begin(List<Multiaddr> named, long timeoutNs) {
            for (Multiaddr name : named) {
                if (open.containsKey(name)) {
                    continue;
                }
                if (open.size() >= NAMES_MAX || running >= RUNNING_MAX) {
                    problems.put(name, List.of(name + ": skipped because too many DNS lookups are in progress"));
                } else {
                    running++;
                    open.put(name, links.resolve(name, early -> report(name, early), done -> answered(name, done)));
                }
            }
            timer.at(home.nowNs() + timeoutNs);
            endIfAnswered();
        }

        private void answered(Multiaddr name, DnsaddrOutput.Done done) {
            if (open.remove(name) == null) {
                return;
            }
            running--;
            if (done.addresses().isEmpty()) {
                problems.put(name, done.problems());
                unanswered |= done.hasUnanswered();
            }
            report(name, done.addresses());
            endIfAnswered();
        }

        private void report(Multiaddr name, List<Multiaddr> addresses) {
            List<Multiaddr> known = found.computeIfAbsent(name, first -> new ArrayList<>());
            List<Multiaddr> fresh = addresses.stream()
                    .filter(address -> !known.contains(address))
                    .toList();
            known.addAll(fresh);
            if (!fresh.isEmpty()) {
                each.accept(name, fresh);
            }
        }

        private void onTimeout() {
            unanswered |= !open.isEmpty();
            open.keySet().forEach(name -> problems.put(name, List.of(name + ": no answer in time")));
            stop();
            endIfAnswered();
        }

        private void endIfAnswered() {
            if (open.isEmpty() && !over) {
                stop();
                over = true;
                answer.accept(new Result(found, problems, unanswered));
            }
        }

        private void stop() {
            timer.at(Env.NEVER);
            open.values().forEach(Resolving::cancel);
            running -= open.size();
            open.clear();
        }

        boolean isOver() {
            return over;
        }

        /** Cancels the request, so that its callback is not called. */
        void cancel() {
            over = true;
            stop();
        }
    }
}
