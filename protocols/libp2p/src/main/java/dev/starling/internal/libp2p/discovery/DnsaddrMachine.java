package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Resolves one multiaddr that begins with {@code /dnsaddr}, {@code /dns}, {@code /dns4} or {@code /dns6} (libp2p
 * addressing). Any other address resolves to itself.
 *
 * <p>The first input is {@link DnsaddrInput.Ask}. The driver answers each {@link DnsaddrOutput.Lookup} once, and
 * {@link DnsaddrOutput.Done} is the last output. No lookup is repeated, so names that refer to each other do not cause
 * a loop.
 */
public final class DnsaddrMachine implements Machine<DnsaddrInput, DnsaddrOutput> {
    private static final int PROBLEMS_MAX = 16;

    private record Question(DnsaddrOutput.Kind kind, String name) {}

    /** An address that is waiting for the result of a lookup. */
    private record Waiter(DnsMultiaddr address, int depth) {}

    /** The state of one lookup: the addresses that depend on it and, eventually, its result. */
    private static final class Pending {
        final List<Waiter> waiters = new ArrayList<>();
        /** The result, or null until it has arrived. */
        @Nullable
        DnsaddrInput answer;
    }

    private final DnsaddrConfig config;
    private final SequencedMap<Question, Pending> questions = new LinkedHashMap<>();
    private final SequencedMap<Integer, Question> inFlight = new LinkedHashMap<>();
    private final ArrayDeque<Question> waiting = new ArrayDeque<>();
    private final SequencedSet<Multiaddr> seen = new LinkedHashSet<>();
    private final SequencedSet<Multiaddr> results = new LinkedHashSet<>();
    private final SequencedSet<String> problems = new LinkedHashSet<>();
    private int lookups;
    private int taken;
    private boolean begun;
    private boolean done;
    private long deadlineNs = Env.NEVER;

    /** Returns whether {@code address} begins with a DNS name. */
    public static boolean isNamed(Multiaddr address) {
        return DnsMultiaddr.of(address).isPresent();
    }

    /** Creates a resolver that waits for {@link DnsaddrInput.Ask}. */
    public DnsaddrMachine(DnsaddrConfig config) {
        this.config = config;
    }

    @Override
    public void handle(DnsaddrInput input, Env<? super DnsaddrOutput> env) {
        if (done) {
            return;
        }
        switch (input) {
            case DnsaddrInput.Ask(Multiaddr address) -> {
                if (begun) {
                    throw new IllegalStateException(
                            "this resolution has already been started; create a new DnsaddrMachine for each lookup");
                }
                begun = true;
                deadlineNs = env.nowNs() + config.timeoutNs();
                resolve(address, 0);
            }
            case DnsaddrInput.Texts(int lookup, List<String> texts) -> onResult(lookup, input);
            case DnsaddrInput.Addresses(int lookup, List<IpAddress> ips) -> onResult(lookup, input);
            case DnsaddrInput.NoAnswer(int lookup, String reason) -> onResult(lookup, input);
            case DnsaddrInput.Cancel() -> {
                abandon(env);
                done = true;
                return;
            }
            case DnsaddrInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    inFlight.values().forEach(question -> addProblem(question.name(), DnsaddrInput.NoAnswer.DEADLINE));
                    waiting.clear();
                    abandon(env);
                }
            }
        }
        proceed(env);
    }

    /**
     * Returns the addresses that have been found since the last call, so that the driver can dial them while other lookups are running.
     * The list is empty after {@link DnsaddrOutput.Done}, which has all addresses.
     */
    public List<Multiaddr> takeNewAddresses() {
        List<Multiaddr> fresh = done ? List.of() : results.stream().skip(taken).toList();
        taken = results.size();
        return fresh;
    }

    private void proceed(Env<? super DnsaddrOutput> env) {
        while (!waiting.isEmpty() && inFlight.size() < config.parallel()) {
            Question question = waiting.remove();
            inFlight.put(++lookups, question);
            env.out(new DnsaddrOutput.Lookup(lookups, question.kind(), question.name()));
        }
        if (begun && inFlight.isEmpty()) {
            done = true;
            env.out(new DnsaddrOutput.Done(List.copyOf(results), List.copyOf(problems)));
        }
    }

    private void abandon(Env<? super DnsaddrOutput> env) {
        inFlight.keySet().forEach(lookup -> env.out(new DnsaddrOutput.Abandon(lookup)));
        inFlight.clear();
    }

    /** Resolves an address that was requested or that was found in a response. */
    private void resolve(Multiaddr address, int depth) {
        if (!seen.contains(address) && seen.size() >= config.addressesMost()) {
            addProblem(address.toString(), "skipped: more than " + config.addressesMost() + " addresses");
        } else if (seen.add(address)) {
            DnsMultiaddr.of(address)
                    .ifPresentOrElse(named -> lookUp(new Waiter(named, depth)), () -> addResult(address));
        }
    }

    private void addResult(Multiaddr address) {
        if (results.size() < config.resultsMost()) {
            results.add(address);
        } else {
            addProblem(address.toString(), "skipped: more than " + config.resultsMost() + " results");
        }
    }

    private void lookUp(Waiter waiter) {
        DnsMultiaddr address = waiter.address();
        if (waiter.depth() > config.depthMost()) {
            addProblem(address.queryName(), "skipped: recursion deeper than " + config.depthMost() + " names");
            return;
        }
        if (!address.hasValidLength()) {
            addProblem(address.queryName(), "the name exceeds the maximum length of a domain name");
            return;
        }
        Optional<IpAddress> contained = address.containedIp();
        if (contained.isPresent()) {
            contained.flatMap(address::withIp).ifPresent(found -> resolve(found, waiter.depth() + 1));
            return;
        }
        for (DnsaddrOutput.Kind kind : address.recordTypes()) {
            Question question = new Question(kind, address.queryName());
            Pending pending = questions.get(question);
            if (pending == null) {
                if (questions.size() >= config.lookupsMost()) {
                    addProblem(question.name(), "skipped: more than " + config.lookupsMost() + " lookups");
                    continue;
                }
                pending = new Pending();
                questions.put(question, pending);
                waiting.add(question);
            }
            pending.waiters.add(waiter);
            if (pending.answer != null) {
                use(pending.answer, waiter);
            }
        }
    }

    private void onResult(int lookup, DnsaddrInput answer) {
        Question question = inFlight.remove(lookup);
        Pending pending = question == null ? null : questions.get(question);
        if (question == null || pending == null) {
            // The lookup was abandoned or has already been answered.
            return;
        }
        if (answer instanceof DnsaddrInput.NoAnswer(int number, String reason)) {
            addProblem(question.name(), reason);
        }
        pending.answer = answer;
        // Using the result can add waiters for the same lookup. They find the result in the entry.
        List.copyOf(pending.waiters).forEach(waiter -> use(answer, waiter));
    }

    private void use(DnsaddrInput answer, Waiter waiter) {
        if (answer instanceof DnsaddrInput.Texts(int lookup, List<String> texts)) {
            texts.stream().limit(config.valuesPerAnswer()).forEach(text -> onTxtRecord(text, waiter));
        } else if (answer instanceof DnsaddrInput.Addresses(int lookup, List<IpAddress> ips)) {
            for (IpAddress ip : ips.subList(0, Math.min(ips.size(), config.valuesPerAnswer()))) {
                waiter.address().withIp(ip).ifPresent(address -> resolve(address, waiter.depth() + 1));
            }
        }
    }

    private void onTxtRecord(String text, Waiter waiter) {
        if (!text.startsWith(MdnsAddresses.PREFIX)) {
            return;
        }
        Multiaddr found;
        try {
            found = Multiaddr.parse(text.substring(MdnsAddresses.PREFIX.length()));
        } catch (IllegalArgumentException e) {
            addProblem(waiter.address().queryName(), String.valueOf(e.getMessage()));
            return;
        }
        waiter.address().matching(found).ifPresent(address -> resolve(address, waiter.depth() + 1));
    }

    private void addProblem(String about, String what) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(about + ": " + what);
        }
    }

    @Override
    public long deadlineNs() {
        return done ? Env.NEVER : deadlineNs;
    }
}
