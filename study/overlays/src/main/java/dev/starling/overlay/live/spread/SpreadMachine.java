package dev.starling.overlay.live.spread;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.Retired;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.hyparview.HyParViewMachine;
import dev.starling.overlay.membership.hyparview.HyParViewMessage;
import java.util.Optional;
import java.util.function.Function;

/**
 * Composes HyParView with a broadcast protocol that uses HyParView's neighbours as its links.
 *
 * @param <M> the broadcast protocol's messages
 * @param <E> its events
 */
final class SpreadMachine<M, E extends EpidemicEvent>
        implements Machine<
                OverlayInput<SpreadFrame, SpreadMachine.Command>, OverlayOutput<SpreadFrame, SpreadMachine.Event>> {
    /** A command for the machine. */
    sealed interface Command {
        record Member(MembershipCommand command) implements Command {}

        record Spread(Publish publish) implements Command {}
    }

    /** An event from the machine. */
    sealed interface Event {
        record Linked(MembershipEvent change) implements Event {}

        record Delivery(Delivered delivered) implements Event {}
    }

    /**
     * A broadcast protocol.
     *
     * @param framed wraps a message in a frame
     * @param unframed unwraps a frame, or returns empty if it belongs to another protocol
     */
    record BroadcastProtocol<M, E extends EpidemicEvent>(
            Machine<OverlayInput<M, Publish>, OverlayOutput<M, E>> machine,
            Function<M, SpreadFrame> framed,
            Function<SpreadFrame, Optional<M>> unframed) {}

    private final HyParViewMachine members;
    private final BroadcastProtocol<M, E> spreading;

    SpreadMachine(HyParViewMachine members, BroadcastProtocol<M, E> spreading) {
        this.members = members;
        this.spreading = spreading;
    }

    @Override
    public long deadlineNs() {
        return Math.min(members.deadlineNs(), spreading.machine().deadlineNs());
    }

    @Override
    public void handle(OverlayInput<SpreadFrame, Command> input, Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        switch (input) {
            case OverlayInput.Received<SpreadFrame, Command> in -> {
                if (in.message() instanceof SpreadFrame.Overlay frame) {
                    members(new OverlayInput.Received<>(in.from(), frame.message()), env);
                } else {
                    spreading
                            .unframed()
                            .apply(in.message())
                            .ifPresent(message -> spread(new OverlayInput.Received<>(in.from(), message), env));
                }
            }
            case OverlayInput.Command<SpreadFrame, Command> in -> {
                switch (in.command()) {
                    case Command.Member order -> members(new OverlayInput.Command<>(order.command()), env);
                    case Command.Spread order -> spread(new OverlayInput.Command<>(order.publish()), env);
                }
            }
            case OverlayInput.Tick<SpreadFrame, Command> in -> tick(env);
            // Links come from HyParView's handshake, not from streams.
            case OverlayInput.LinkUp<SpreadFrame, Command> in -> {}
            case OverlayInput.LinkDown<SpreadFrame, Command> in -> members(new OverlayInput.LinkDown<>(in.peer()), env);
        }
    }

    /** Ticks only the machine whose deadline has passed, because gossip runs a round on every tick. */
    private void tick(Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        if (members.deadlineNs() <= env.nowNs()) {
            members(new OverlayInput.Tick<>(), env);
        }
        if (spreading.machine().deadlineNs() <= env.nowNs()) {
            spread(new OverlayInput.Tick<>(), env);
        }
    }

    private void members(
            OverlayInput<HyParViewMessage, MembershipCommand> input,
            Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        Env<OverlayOutput<HyParViewMessage, MembershipEvent>> own = env.as(out -> {
            switch (out) {
                case OverlayOutput.Send<HyParViewMessage, MembershipEvent> send ->
                    env.out(new OverlayOutput.Send<>(send.to(), new SpreadFrame.Overlay(send.message())));
                case OverlayOutput.Notify<HyParViewMessage, MembershipEvent> notification ->
                    changed(notification.event(), env);
            }
        });
        members.handle(input, own);
    }

    private void changed(MembershipEvent event, Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        env.out(new OverlayOutput.Notify<>(new Event.Linked(event)));
        switch (event) {
            case MembershipEvent.Up up -> spread(new OverlayInput.LinkUp<>(up.peer()), env);
            case MembershipEvent.Down down -> spread(new OverlayInput.LinkDown<>(down.peer()), env);
            case MembershipEvent.Suspected suspected -> {}
        }
    }

    private void spread(OverlayInput<M, Publish> input, Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        Env<OverlayOutput<M, E>> own = env.as(out -> {
            switch (out) {
                case OverlayOutput.Send<M, E> send ->
                    env.out(new OverlayOutput.Send<>(
                            send.to(), spreading.framed().apply(send.message())));
                case OverlayOutput.Notify<M, E> notification -> came(notification.event(), env);
            }
        });
        spreading.machine().handle(input, own);
    }

    private static void came(EpidemicEvent event, Env<? super OverlayOutput<SpreadFrame, Event>> env) {
        switch (event) {
            case Delivered delivered -> env.out(new OverlayOutput.Notify<>(new Event.Delivery(delivered)));
            case Retired retired -> {}
        }
    }
}
