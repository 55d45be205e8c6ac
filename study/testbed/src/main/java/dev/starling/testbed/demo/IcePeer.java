package dev.starling.testbed.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.ice.IceAgent;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.internal.webrtc.ice.IceCredentials;
import dev.starling.internal.webrtc.ice.Pacer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs an ICE agent on one socket. The phases that an application starts together are separate commands here. */
final class IcePeer implements Machine<DatagramInput<IcePeer.Command>, DatagramOutput<Void>> {
    /** The prefixes of the datagrams that are not STUN or TURN. Their first bytes are outside both ranges (RFC 7983). */
    private static final String DESCRIPTION = "sdp\n";

    private static final String TEXT = "text\n";

    /** A command. */
    sealed interface Command {}

    /** Replaces the agent with one that gathers candidates from these servers. */
    record Gather(IceConfig config) implements Command {}

    /** Sends the local description to the signalling server. */
    record Signal(Endpoint server) implements Command {}

    /** Starts connectivity checks. */
    record Check(Description remote) implements Command {}

    /** Sends a text on the selected pair. */
    record Send(String text) implements Command {}

    /** Closes the agent. */
    record Stop() implements Command {}

    /** The credentials and candidates that one peer needs from the other. */
    record Description(IceCredentials credentials, List<Candidate> candidates) {
        byte[] encode() {
            StringBuilder text = new StringBuilder(DESCRIPTION + credentials.ufrag() + "\n" + credentials.password());
            candidates.forEach(candidate -> text.append('\n').append(candidate));
            return text.toString().getBytes(UTF_8);
        }

        static Description decode(byte[] data) {
            List<String> lines = new String(data, UTF_8).lines().skip(1).toList();
            return new Description(
                    new IceCredentials(lines.get(0), lines.get(1)),
                    lines.stream()
                            .skip(2)
                            .map(line -> (Candidate) CandidateLine.parse(line))
                            .toList());
        }
    }

    private final IceCredentials credentials;
    private final boolean controlling;
    private final List<Candidate> gathered = new ArrayList<>();
    private final List<DatagramOutput<Void>> outputs = new ArrayList<>();
    private @Nullable Endpoint local;
    private @Nullable IceAgent agent;
    private @Nullable Description signalled;
    private boolean checking;
    private String receivedText = "";

    IcePeer(IceCredentials credentials, boolean controlling) {
        this.credentials = credentials;
        this.controlling = controlling;
    }

    static boolean isDescription(byte[] data) {
        return new String(data, UTF_8).startsWith(DESCRIPTION);
    }

    static boolean isText(byte[] data) {
        return new String(data, UTF_8).startsWith(TEXT);
    }

    @Override
    public void handle(DatagramInput<Command> input, Env<? super DatagramOutput<Void>> env) {
        switch (input) {
            case DatagramInput.SocketOpened<Command> opened -> local = opened.local();
            case DatagramInput.SocketFailed<Command> failed -> throw new IllegalStateException(failed.reason());
            case DatagramInput.Command<Command> command -> execute(command.command(), env);
            case DatagramInput.Tick<Command> _ -> agent().ifPresent(ice -> ice.tick(env));
            case DatagramInput.Received<Command> received -> {
                if (isDescription(received.data())) {
                    signalled = Description.decode(received.data());
                } else {
                    agent().ifPresent(ice -> ice.receive(received.from(), received.data(), env));
                }
            }
        }
        outputs.forEach(env::out);
        outputs.clear();
    }

    private void execute(Command command, Env<?> env) {
        switch (command) {
            case Gather(IceConfig config) -> {
                stop(env);
                IceAgent ice = new IceAgent(
                        config, credentials, controlling, local().ip(), new Pacer(), new Listener(), env.random());
                agent = ice;
                // The host candidate is left out, because the demonstration's first step shows that it is useless.
                ice.gather(List.of(), env);
            }
            case Signal(Endpoint server) ->
                outputs.add(new DatagramOutput.Send<>(0, server, new Description(credentials, gathered).encode()));
            case Check(Description remote) -> {
                IceAgent ice = agent().orElseThrow();
                checking = true;
                ice.dialing();
                ice.setRemote(remote.credentials(), /* lite= */ false);
                remote.candidates().forEach(candidate -> ice.addCandidate(candidate, env.nowNs()));
            }
            case Send(String text) -> agent().orElseThrow().send((TEXT + text).getBytes(UTF_8), env);
            case Stop() -> stop(env);
        }
    }

    private void stop(Env<?> env) {
        agent().ifPresent(ice -> ice.close(env));
        agent = null;
        signalled = null;
        checking = false;
        gathered.clear();
    }

    @Override
    public long deadlineNs() {
        return agent == null ? Env.NEVER : agent.deadlineNs();
    }

    private Optional<IceAgent> agent() {
        return Optional.ofNullable(agent);
    }

    Endpoint local() {
        return Objects.requireNonNull(local, "the socket is open");
    }

    /** Returns a description with only the private address. */
    Description hostDescription() {
        return new Description(credentials, List.of(Candidate.of(Candidate.Type.HOST, 0, local())));
    }

    Optional<Endpoint> candidate(Candidate.Type type) {
        return gathered.stream()
                .filter(candidate -> candidate.type() == type)
                .map(Candidate::address)
                .findFirst();
    }

    /** Returns the remote description, once the signalling server has delivered it. */
    Optional<Description> signalled() {
        return Optional.ofNullable(signalled);
    }

    boolean isChecking() {
        return checking;
    }

    boolean isConnected() {
        return agent().flatMap(IceAgent::remoteAddress).isPresent();
    }

    boolean isRelayed() {
        return agent().filter(IceAgent::isRelayed).isPresent();
    }

    /** Returns and clears the latest text from the other peer. */
    String takeText() {
        String text = receivedText;
        receivedText = "";
        return text;
    }

    private final class Listener implements IceAgent.Listener {
        @Override
        public void transmit(Endpoint to, byte[] datagram) {
            outputs.add(new DatagramOutput.Send<>(0, to, datagram));
        }

        @Override
        public void gathered(Candidate candidate) {
            gathered.add(candidate);
        }

        @Override
        public void received(byte[] datagram) {
            receivedText = new String(datagram, UTF_8).substring(TEXT.length());
        }

        // The connection's state is read from the agent when it is needed.
        @Override
        public void connected() {}

        @Override
        public void disconnected(String reason) {}

        @Override
        public void count(String name) {}
    }
}
