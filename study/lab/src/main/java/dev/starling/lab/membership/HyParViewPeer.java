package dev.starling.lab.membership;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.flood.FloodConfig;
import dev.starling.overlay.epidemic.flood.FloodMachine;
import dev.starling.overlay.epidemic.flood.FloodMessage;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import dev.starling.overlay.membership.hyparview.HyParViewMachine;
import dev.starling.overlay.membership.hyparview.HyParViewMessage;
import org.jspecify.annotations.Nullable;

/**
 * A peer that runs HyParView and floods items over its active links. A new neighbour also receives the latest item if
 * it is recent, so that a copy lost on a broken link reaches the replacement neighbour.
 */
final class HyParViewPeer
        implements Machine<OverlayInput<MembershipFrame, ExperimentCommand>, OverlayOutput<MembershipFrame, Object>> {
    final HyParViewMachine overlay;
    private final FloodMachine flood = new FloodMachine(FloodConfig.DEFAULT);
    /** The latest item, in the form in which it is sent to new neighbours. */
    private @Nullable FloodMessage newest;

    private long newUntilNs;
    private final long newForNs;

    HyParViewPeer(HyParViewConfig config, int self, int... contacts) {
        overlay = new HyParViewMachine(config, self, contacts);
        newForNs = 2 * config.periodNs();
    }

    @Override
    public long deadlineNs() {
        return overlay.deadlineNs();
    }

    @Override
    public void handle(
            OverlayInput<MembershipFrame, ExperimentCommand> input,
            Env<? super OverlayOutput<MembershipFrame, Object>> env) {
        switch (input) {
            case OverlayInput.Received<MembershipFrame, ExperimentCommand> in -> {
                switch (in.message()) {
                    case MembershipFrame.Overlay frame ->
                        overlay(new OverlayInput.Received<>(in.from(), frame.message()), env);
                    case MembershipFrame.Data frame ->
                        flood(new OverlayInput.Received<>(in.from(), frame.message()), env);
                }
            }
            case OverlayInput.Command<MembershipFrame, ExperimentCommand> in -> {
                switch (in.command()) {
                    case ExperimentCommand.Member order -> overlay(new OverlayInput.Command<>(order.command()), env);
                    case ExperimentCommand.Spread order ->
                        flood(new OverlayInput.Command<>(new Publish(order.item())), env);
                }
            }
            case OverlayInput.Tick<MembershipFrame, ExperimentCommand> in -> overlay(new OverlayInput.Tick<>(), env);
            case OverlayInput.LinkUp<MembershipFrame, ExperimentCommand> in -> {}
            case OverlayInput.LinkDown<MembershipFrame, ExperimentCommand> in ->
                overlay(new OverlayInput.LinkDown<>(in.peer()), env);
        }
    }

    private void overlay(
            OverlayInput<HyParViewMessage, MembershipCommand> input,
            Env<? super OverlayOutput<MembershipFrame, Object>> env) {
        Env<OverlayOutput<HyParViewMessage, MembershipEvent>> own = env.as(out -> {
            switch (out) {
                case OverlayOutput.Send<HyParViewMessage, MembershipEvent> send ->
                    env.out(new OverlayOutput.Send<>(send.to(), new MembershipFrame.Overlay(send.message())));
                case OverlayOutput.Notify<HyParViewMessage, MembershipEvent> notification ->
                    changed(notification.event(), env);
            }
        });
        overlay.handle(input, own);
    }

    private void changed(MembershipEvent event, Env<? super OverlayOutput<MembershipFrame, Object>> env) {
        env.out(new OverlayOutput.Notify<>(event));
        switch (event) {
            case MembershipEvent.Up up -> {
                flood(new OverlayInput.LinkUp<>(up.peer()), env);
                if (newest != null && env.nowNs() < newUntilNs) {
                    env.out(new OverlayOutput.Send<>(up.peer(), new MembershipFrame.Data(newest)));
                }
            }
            case MembershipEvent.Down down -> flood(new OverlayInput.LinkDown<>(down.peer()), env);
            case MembershipEvent.Suspected suspected -> {}
        }
    }

    private void flood(
            OverlayInput<FloodMessage, Publish> input, Env<? super OverlayOutput<MembershipFrame, Object>> env) {
        Env<OverlayOutput<FloodMessage, Delivered>> own = env.as(out -> {
            switch (out) {
                case OverlayOutput.Send<FloodMessage, Delivered> send ->
                    env.out(new OverlayOutput.Send<>(send.to(), new MembershipFrame.Data(send.message())));
                case OverlayOutput.Notify<FloodMessage, Delivered> notification -> {
                    Delivered delivered = notification.event();
                    newest = new FloodMessage(delivered.item(), FloodConfig.UNLIMITED, delivered.hops() + 1);
                    newUntilNs = env.nowNs() + newForNs;
                    env.out(new OverlayOutput.Notify<>(delivered));
                }
            }
        });
        flood.handle(input, own);
    }
}
