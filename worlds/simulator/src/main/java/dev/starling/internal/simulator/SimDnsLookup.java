package dev.starling.internal.simulator;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.libp2p.discovery.DnsaddrConfig;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.function.Consumer;

/** A simulated DNS lookup, which drives the resolver machine with responses from the world's DNS table. */
final class SimDnsLookup implements Resolving {
    private final DnsTable names;
    private final SimHost host;
    private final LinkLoop loop;
    private final Consumer<List<Multiaddr>> early;
    private final Consumer<? super DnsaddrOutput.Done> answer;
    private final DnsaddrMachine machine = new DnsaddrMachine(DnsaddrConfig.DEFAULT);
    private final MachineDriver<DnsaddrInput, DnsaddrOutput> driver;
    private boolean over;

    SimDnsLookup(
            DnsTable names,
            SimHost host,
            LinkLoop loop,
            Consumer<List<Multiaddr>> early,
            Consumer<? super DnsaddrOutput.Done> answer) {
        this.names = names;
        this.host = host;
        this.loop = loop;
        this.early = early;
        this.answer = answer;
        driver = MachineDriver.of(loop, machine, () -> feed(new DnsaddrInput.Tick()), this::perform);
    }

    SimDnsLookup start(Multiaddr address) {
        loop.execute(() -> feed(new DnsaddrInput.Ask(address)));
        return this;
    }

    @Override
    public void cancel() {
        over = true;
        driver.stop();
    }

    private void feed(DnsaddrInput input) {
        if (over) {
            return;
        }
        driver.feed(input);
        if (!over) {
            List<Multiaddr> found = machine.takeNewAddresses();
            if (!found.isEmpty()) {
                early.accept(found);
            }
        }
    }

    private void perform(DnsaddrOutput output) {
        switch (output) {
            case DnsaddrOutput.Lookup lookup -> query(names, host, loop, lookup, this::feed);
            case DnsaddrOutput.Abandon abandoned -> {}
            case DnsaddrOutput.Done done -> {
                cancel();
                answer.accept(done);
            }
        }
    }

    /** Sends a single query for TXT records, which needs no resolver machine. */
    static Resolving queryTxt(DnsTable names, SimHost host, LinkLoop loop, String name, Consumer<TxtRecords> response) {
        boolean[] cancelled = {false};
        DnsaddrOutput.Lookup lookup = new DnsaddrOutput.Lookup(0, DnsaddrOutput.Kind.TXT, name);
        loop.execute(() -> query(names, host, loop, lookup, result -> {
            if (!cancelled[0]) {
                response.accept(
                        result instanceof DnsaddrInput.Texts found
                                ? new TxtRecords(found.texts(), names.txtTtl())
                                : TxtRecords.NONE);
            }
        }));
        return () -> cancelled[0] = true;
    }

    private static void query(
            DnsTable names, SimHost host, LinkLoop loop, DnsaddrOutput.Lookup lookup, Consumer<DnsaddrInput> response) {
        names.count();
        if (host.offline() || !names.answers(lookup.name())) {
            return;
        }
        long latencyNs = host.dnsLatencyNs == null
                ? names.latencyNs(lookup, loop.nowNs())
                : host.dnsLatencyNs.applyAsLong(lookup);
        if (latencyNs != Env.NEVER) {
            loop.timer(() -> response.accept(names.answer(lookup))).at(loop.nowNs() + latencyNs);
        }
    }
}
