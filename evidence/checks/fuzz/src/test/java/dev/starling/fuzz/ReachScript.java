package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackStream;
import dev.starling.internal.libp2p.autonat.DialRequestClient;
import dev.starling.internal.libp2p.autonat.DialRequestServer;
import dev.starling.internal.libp2p.dcutr.HolePunchStream;
import dev.starling.internal.nat.holepunch.ObservedAddressReply;
import dev.starling.internal.nat.holepunch.PathCommand;
import dev.starling.internal.nat.holepunch.PathConfig;
import dev.starling.internal.nat.holepunch.PathMachine;
import java.util.List;
import java.util.Random;

/** One message, said to every machine of hole punching, AutoNAT and the search for a way: each takes it or refuses it, and none throws. */
final class ReachScript {
    private static final List<Multiaddr> OWN = List.of(Multiaddr.parse("/ip4/198.51.100.7/tcp/4001"));
    private static final PeerId PEER = Identity.generate(new Random(1)).peerId();

    private static final class Deaf<O> extends ScriptEnv<O> {
        Deaf() {
            super(1);
        }

        @Override
        public void out(O output) {}
    }

    private ReachScript() {}

    static void run(byte[] input) {
        Bytes message = Bytes.of(input);
        say(HolePunchStream.initiator(OWN), message);
        say(HolePunchStream.responder(OWN), message);
        say(new DialRequestClient(OWN, 7), message);
        say(new DialRequestServer(/* rejects= */ false, address -> DialRequestServer.Decision.DIAL_FOR_DATA), message);
        say(DialBackStream.client(), message);
        say(AutoNatV1Stream.client(PEER, OWN), message);
        say(AutoNatV1Stream.server(PEER), message);
        new PathMachine(/* selectsPath= */ false, List.of(), PathConfig.DEFAULT)
                .handle(new DatagramInput.Command<>(new PathCommand.MessageReceived(message)), new Deaf<>());
        EncodingTargets.read(() -> ObservedAddressReply.of(message))
                .ifPresent(said ->
                        assertThat(ObservedAddressReply.of(said.encoded())).isEqualTo(said));
    }

    private static <R> void say(Machine<LayerInput, LayerOutput<R>> machine, Bytes message) {
        Env<LayerOutput<R>> env = new Deaf<>();
        machine.handle(new LayerInput.Begin(), env);
        machine.handle(new LayerInput.FromBelow(LengthPrefixed.framed(message)), env);
    }
}
