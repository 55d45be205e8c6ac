package dev.starling.filesharing.napster.live;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterCommand;
import dev.starling.filesharing.napster.NapsterConfig;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.napster.NapsterServer;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import dev.starling.peer.protocol.Link;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a Napster server in a world. */
public final class NapsterServerRunner implements AutoCloseable {
    private static final IpAddress NOWHERE = IpAddress.parse("0.0.0.0");

    /** The time within which a client must log in. */
    private static final Duration LOGIN = Duration.ofSeconds(30);

    private final LinkDriver links;
    private final Endpoint address;
    private final TrafficCounter traffic;
    private final Map<Integer, ByteLink> clients = new ConcurrentHashMap<>();
    private final Set<Integer> keepingAlive = ConcurrentHashMap.newKeySet();
    private final AtomicInteger numbers = new AtomicInteger();
    private final MachineRunner<
                    OverlayInput<NapsterMessage, NapsterCommand>, OverlayOutput<NapsterMessage, NapsterEvent>>
            run;

    public NapsterServerRunner(World world, String listenHost, SplittableRandom random, TrafficCounter traffic) {
        this(world, Multiaddr.parse("/ip4/" + listenHost + "/tcp/0"), random, traffic);
    }

    /** Starts a server on a given address. */
    public NapsterServerRunner(World world, Multiaddr listen, SplittableRandom random, TrafficCounter traffic) {
        this.traffic = traffic;
        NapsterServer server = new NapsterServer(NapsterConfig.DEFAULT, this::addressOf);
        run = new MachineRunner<>(world, server, new OverlayInput.Tick<>(), random, this::perform);
        run.start("napster server");
        links = InternalWorld.of(world).newLinkDriver();
        address = links.listen(listen, this::taken)
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow();
    }

    public Endpoint address() {
        return address;
    }

    private ByteLink taken(Link link) {
        int number = numbers.getAndIncrement();
        ByteLink made = ByteLink.begin(link, new NapsterLinkHandler(message -> received(number, message), () -> {
            clients.remove(number);
            keepingAlive.remove(number);
            run.submitUnbounded(new OverlayInput.LinkDown<>(number));
        }));
        clients.put(number, made);
        made.abortAfter(LOGIN);
        return made;
    }

    private void received(int client, NapsterMessage message) {
        if (message instanceof NapsterMessage.Login login && login.client().equals(KeepAlive.PROGRAM)) {
            keepingAlive.add(client);
        }
        run.submit(new OverlayInput.Received<>(client, message));
    }

    /** Returns a client's remote address, from which others download its files. */
    private IpAddress addressOf(int client) {
        ByteLink link = clients.get(client);
        return link == null
                ? NOWHERE
                : link.link().remoteAddress().endpoint().map(Endpoint::ip).orElse(NOWHERE);
    }

    private void perform(OverlayOutput<NapsterMessage, NapsterEvent> output) {
        if (output instanceof OverlayOutput.Send<NapsterMessage, NapsterEvent> send) {
            ByteLink to = clients.get(send.to());
            if (to != null) {
                // Only a client that is logged in gets these responses, so no other can extend its time.
                if (send.message() instanceof NapsterMessage.LoginAccepted
                        || send.message() instanceof NapsterMessage.Statistics) {
                    to.loop()
                            .execute(
                                    keepingAlive.contains(send.to())
                                            ? () -> to.abortAfter(KeepAlive.TIMEOUT)
                                            : to::cancelTimeout);
                }
                NapsterCodec.answer(send.message()).ifPresent(bytes -> {
                    traffic.sent(bytes.length());
                    to.send(bytes.backingArray());
                });
            }
        }
    }

    @Override
    public void close() {
        run.close();
        links.close();
    }
}
