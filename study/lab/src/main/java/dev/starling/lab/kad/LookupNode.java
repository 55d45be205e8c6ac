package dev.starling.lab.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.libp2p.kad.Lookup;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lightweight Kademlia node that answers requests from a {@link KeySpace} and can look up the peers closest to a key.
 */
public final class LookupNode
        implements Machine<OverlayInput<LookupNode.Frame, KadKey>, OverlayOutput<LookupNode.Frame, Lookup<Integer>>> {
    /** A request for the peers closest to a key, or its response. */
    public sealed interface Frame {
        record Question(KadKey target) implements Frame {}

        record Answer(List<Integer> closer) implements Frame {}
    }

    private final KeySpace space;
    private final KadConfig config;
    private final int self;
    private @Nullable Lookup<Integer> lookup;

    public LookupNode(KeySpace space, KadConfig config, int self) {
        this.space = space;
        this.config = config;
        this.self = self;
    }

    @Override
    public void handle(OverlayInput<Frame, KadKey> input, Env<? super OverlayOutput<Frame, Lookup<Integer>>> env) {
        switch (input) {
            case OverlayInput.Command<Frame, KadKey>(KadKey target) -> {
                KadConfig.Lookup search = config.lookup();
                Lookup<Integer> fresh = new Lookup<>(
                        target,
                        config.bucketSize(),
                        search.alpha(),
                        search.disjointPaths(),
                        search.queriesMax(),
                        space::key);
                fresh.begin(space.answer(self, target, config.bucketSize()));
                lookup = fresh;
                advance(fresh, env);
            }
            case OverlayInput.Received<Frame, KadKey>(int from, Frame frame) -> {
                switch (frame) {
                    case Frame.Question(KadKey target) ->
                        env.out(new OverlayOutput.Send<>(
                                from, new Frame.Answer(space.answer(self, target, config.bucketSize()))));
                    case Frame.Answer(List<Integer> closer) -> {
                        Lookup<Integer> present = lookup;
                        if (present != null) {
                            present.onResponse(from, closer);
                            advance(present, env);
                        }
                    }
                }
            }
            case OverlayInput.Tick<Frame, KadKey> _,
                    OverlayInput.LinkUp<Frame, KadKey> _,
                    OverlayInput.LinkDown<Frame, KadKey> _ -> {}
        }
    }

    private void advance(Lookup<Integer> present, Env<? super OverlayOutput<Frame, Lookup<Integer>>> env) {
        for (int peer : present.next()) {
            env.out(new OverlayOutput.Send<>(peer, new Frame.Question(present.target())));
        }
        if (present.isFinished()) {
            lookup = null;
            env.out(new OverlayOutput.Notify<>(present));
        }
    }
}
