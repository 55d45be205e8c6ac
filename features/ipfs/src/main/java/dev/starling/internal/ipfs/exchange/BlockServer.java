package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.bitswap.BitswapCodec;
import dev.starling.internal.ipfs.bitswap.BitswapConfig;
import dev.starling.internal.ipfs.bitswap.BitswapMessage;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Payload;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Presence;
import dev.starling.internal.ipfs.bitswap.ServeMachine;
import dev.starling.internal.ipfs.bitswap.ServeMachine.Input;
import dev.starling.internal.ipfs.bitswap.ServeMachine.Output;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Drives the {@link ServeMachine} on the host's event loop. Each job reads and verifies its blocks on a thread of its own. */
final class BlockServer {
    /** A message takes no further block once it has this size, so it stays below the limit of 4 MiB. */
    private static final int MESSAGE_BYTES = 512 << 10;
    /** A want-have for a block of at most this size gets the block, as in Kubo. */
    private static final int SMALL_BLOCK_BYTES = 1024;
    /** A reader grants more credit after about 128 KiB, so one that takes 64 KiB a second is never silent for this long. */
    private static final long STALL_NS = 2 * Nanos.SECOND;

    private static final Limit WANTS = new Limit(
            "bitswap-wants",
            "dropped a request for a block",
            BitswapConfig.DEFAULT.wantsPerPeerMax() + " open requests of one peer",
            "that peer must cancel requests, or repeat this one later");

    private final ProtocolHost host;
    private final Limit backlogLimit;
    private final LocalBlocks blocks;
    private final BitswapPeers peers;
    private final UnsentBlocks unsent;
    private final ServeMachine machine;
    private final MachineDriver<Input, Output> driver;

    BlockServer(ProtocolHost host, LocalBlocks blocks, BitswapPeers peers) {
        this.host = host;
        this.blocks = blocks;
        this.peers = peers;
        unsent = new UnsentBlocks(peers);
        long backlogBytes = InternalHost.of(host).budgets().limitBytes(HeapBudgets.Use.BITSWAP_OUTBOUND);
        backlogLimit = MemoryLimits.of(
                "bitswap-unsent-memory", "reset the stream of a peer that does not read its blocks", backlogBytes);
        machine = new ServeMachine(BitswapConfig.DEFAULT.backlogBytes(backlogBytes));
        driver = MachineDriver.immediate(host.eventLoop(), machine, () -> handle(new Input.Tick()), this::perform);
    }

    /** Call this on the host's event loop. */
    void handle(Input input) {
        driver.feed(input);
    }

    private void post(Input input) {
        host.eventLoop().execute(() -> handle(input));
    }

    private void perform(Output output) {
        switch (output) {
            case Output.WantDropped dropped -> {
                host.incrementCounter("bitswap-want-dropped");
                InternalHost.of(host).reached(WANTS);
            }
            case Output.ResetIfStalled(PeerId peer) ->
                peers.streams(peer)
                        .ifPresent(out -> out.resetIfStalled(STALL_NS, () -> {
                            host.incrementCounter("bitswap-reader-stalled");
                            InternalHost.of(host).reached(backlogLimit);
                            post(new Input.Stalled(peer));
                        }));
            case Output.Job job ->
                peers.streams(job.peer())
                        .ifPresentOrElse(
                                out -> start(job, out),
                                () -> post(new Input.JobDone(
                                        job.job(), job.entries().size(), Set.of(), 0)));
        }
    }

    private void start(Output.Job job, OutboundStreams out) {
        UnsentBlocks.Route route = unsent.routeOf(out);
        Set<Multihash> pending = job.entries().stream()
                .map(entry -> entry.cid().hash())
                .filter(hash -> unsent.isPending(route, hash))
                .collect(Collectors.toSet());
        host.spawn("bitswap response", () -> run(job, out, route, pending));
    }

    /** @param pending the blocks that an earlier response will deliver */
    private void run(Output.Job job, OutboundStreams out, UnsentBlocks.Route route, Set<Multihash> pending) {
        List<Multihash> included = new ArrayList<>();
        Input.JobDone done = new Input.JobDone(job.job(), job.entries().size(), Set.of(), 0);
        List<ByteBuffer> pieces = List.of();
        try {
            List<Payload> payloads = new ArrayList<>();
            List<Presence> presences = new ArrayList<>();
            Set<Multihash> missing = new HashSet<>();
            int handled = 0;
            for (int bytes = 0; handled < job.entries().size() && bytes < MESSAGE_BYTES; handled++) {
                Entry entry = job.entries().get(handled);
                if (!pending.contains(entry.cid().hash())) {
                    int added = answer(entry, payloads, presences, missing);
                    bytes += added;
                    if (added > 0) {
                        included.add(entry.cid().hash());
                    }
                } else if (entry.kind() == BitswapMessage.Kind.WANT_HAVE) {
                    presences.add(new Presence(entry.cid(), true));
                }
            }
            pieces = BitswapCodec.encode(BitswapMessage.response(payloads, presences), out.version);
            int size = pieces.stream().mapToInt(ByteBuffer::remaining).sum();
            done = new Input.JobDone(job.job(), handled, missing, size);
        } finally {
            // A store that throws must not cost the server one of its job slots.
            Input.JobDone result = done;
            host.eventLoop().execute(() -> {
                unsent.add(route, result.bytes() > 0 ? included : List.of());
                handle(result);
            });
        }
        int sent = done.bytes();
        if (sent > 0) {
            out.send(
                    pieces,
                    () -> host.eventLoop().execute(() -> {
                        unsent.remove(route, included);
                        handle(new Input.Drained(job.peer(), sent));
                    }));
        }
    }

    /** Returns the number of block bytes that it has added. */
    private int answer(Entry entry, List<Payload> payloads, List<Presence> presences, Set<Multihash> missing) {
        Multihash hash = entry.cid().hash();
        if (entry.kind() == BitswapMessage.Kind.WANT_HAVE && blocks.size(hash) > SMALL_BLOCK_BYTES) {
            presences.add(new Presence(entry.cid(), true));
            return 0;
        }
        ByteBuffer block = hash.code() == Multihash.IDENTITY ? null : blocks.read(hash);
        if (block != null) {
            payloads.add(Payload.of(entry.cid(), block));
            host.incrementCounter("bitswap-block-sent");
            return block.remaining();
        }
        missing.add(hash);
        if (entry.sendDontHave()) {
            presences.add(new Presence(entry.cid(), false));
        }
        return 0;
    }
}
