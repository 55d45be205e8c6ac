package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of a simulated attacker. An honest machine maintains the connections, and its input and output are
 * tampered with.
 */
final class AttackerBehaviour implements SimulatedSrpPeer.Behaviour {
    private static final int OVERHEARD_MAX = 16;
    private static final int JUNK_BYTES = 200;

    private final Attack attack;
    private final SimulatedSrpPeer self;
    private final Map<Bytes, SrpPacket> messages = new LinkedHashMap<>();
    /** The most recent control datagrams from honest peers, with their sources. */
    final List<DatagramInput.Received<SrpCommand>> overheard = new ArrayList<>();

    /** The ID that the attacker claims. */
    @Nullable
    Bytes claimed;

    private long nextNs;

    AttackerBehaviour(Attack attack, SimulatedSrpPeer self) {
        this.attack = attack;
        this.self = self;
    }

    @Override
    public void handle(SrpMachine machine, DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env) {
        if (input instanceof DatagramInput.Received<SrpCommand> received
                && SrpCodec.decode(received.data()) instanceof SrpCodec.Decoded.Ok ok) {
            if (ok.packet().type() == SrpType.PUBLISH) {
                swallow(machine, ok.packet(), env);
                return;
            }
            if (overheard.size() == OVERHEARD_MAX) {
                overheard.removeFirst();
            }
            overheard.add(received);
        }
        machine.handle(input, new Tampering(env));
        if (env.nowNs() >= nextNs) {
            nextNs = env.nowNs() + SECOND;
            everySecond(machine, env);
        }
    }

    private void swallow(SrpMachine machine, SrpPacket packet, Env<? super DatagramOutput<SrpEvent>> env) {
        boolean genuine = SrpPacket.isSet(packet.sig());
        if (genuine && messages.putIfAbsent(packet.packetId(), packet) == null && attack == Attack.FORGED_IDS) {
            SrpPacket.Builder forged = junk(env.random()).packetId(packet.packetId());
            toAll(machine, forged.build(), env);
        }
    }

    private static SrpPacket.Builder junk(RandomGenerator random) {
        return JunkPackets.packet(random, SimulatedSrpNetwork.SUBSCRIBERS.clusterId(), JUNK_BYTES)
                .subclusterId(SimulatedSrpNetwork.SUBSCRIBERS.subclusterId());
    }

    private void everySecond(SrpMachine machine, Env<? super DatagramOutput<SrpEvent>> env) {
        if (attack == Attack.REPLAY) {
            // Omit the latest message, because replaying it would help to spread it.
            List<SrpPacket> all = List.copyOf(messages.values());
            all.subList(0, Math.max(0, all.size() - 1)).forEach(packet -> toAll(machine, packet, env));
        } else if (attack == Attack.JUNK && !messages.isEmpty()) {
            toAll(machine, junk(env.random()).build(), env);
        }
    }

    private static void toAll(SrpMachine machine, SrpPacket packet, Env<? super DatagramOutput<SrpEvent>> env) {
        byte[] data = SrpCodec.encode(packet);
        machine.links().forEach(link -> env.out(new DatagramOutput.Send<>(SrpMachine.MAIN, link.endpoint(), data)));
    }

    private byte[] tampered(byte[] data) {
        Bytes victim = claimed;
        if (!(SrpCodec.decode(data) instanceof SrpCodec.Decoded.Ok ok)
                || (ok.packet().type() != SrpType.PING && ok.packet().type() != SrpType.PONG)) {
            return data;
        }
        String text = ok.packet().message().text();
        SrpPacket.Builder packet = ok.packet().with();
        if (victim != null) {
            // The attacker cannot prove the ID, so it poses as a peer that does not support proofs.
            text = text.replace(self.identity.srpId().hex(), victim.hex());
            packet.usr1(SrpPacket.UNSET).usr2(SrpPacket.UNSET).sig(SrpPacket.UNSET);
        } else if (attack == Attack.LYING_REFLECTORS) {
            text = text.replaceAll("\"address\":\"[^\"]*\"", "\"address\":\"" + AttackExperiment.BYSTANDER.ip() + "\"");
        }
        return SrpCodec.encode(packet.message(Bytes.utf8(text)).build());
    }

    private final class Tampering implements Env<DatagramOutput<SrpEvent>> {
        private final Env<? super DatagramOutput<SrpEvent>> env;

        Tampering(Env<? super DatagramOutput<SrpEvent>> env) {
            this.env = env;
        }

        @Override
        public void out(DatagramOutput<SrpEvent> output) {
            if (output instanceof DatagramOutput.Send<SrpEvent>(int socket, Endpoint to, byte[] data)) {
                env.out(new DatagramOutput.Send<>(socket, to, tampered(data)));
            } else {
                env.out(output);
            }
        }

        @Override
        public long nowNs() {
            return env.nowNs();
        }

        @Override
        public long epochMs() {
            return env.epochMs();
        }

        @Override
        public RandomGenerator random() {
            return env.random();
        }

        @Override
        public Span span() {
            return env.span();
        }
    }
}
