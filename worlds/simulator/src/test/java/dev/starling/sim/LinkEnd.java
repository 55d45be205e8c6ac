package dev.starling.sim;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.simulator.Simulator;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.Listening;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a byte stream in a test: keeps what it is told, and when; may echo. */
public final class LinkEnd implements LinkHandler {
    public static final Multiaddr ANY_PORT = Multiaddr.parse("/ip4/0.0.0.0/tcp/0");

    private final Simulator simulator;
    public final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    public final List<String> log = new ArrayList<>();

    public @Nullable Link link;

    public long linkedNs = -1;
    public long receivedBytes;
    long receivedNs = -1;
    public long firstNs = -1;
    public long sentBytes;
    public long endedNs = -1;
    public long closedNs = -1;
    public String code = "";
    public String failed = "";
    public long failedNs = -1;
    private boolean echoes;
    private boolean keeps = true;
    private Consumer<LinkEnd> begins = end -> {};

    public LinkEnd(Simulator simulator) {
        this.simulator = simulator;
    }

    /** Gives back what comes, and the end. */
    public LinkEnd echoing() {
        echoes = true;
        return this;
    }

    /** Counts only. */
    LinkEnd counting() {
        keeps = false;
        return this;
    }

    public LinkEnd beginning(Consumer<LinkEnd> task) {
        begins = task;
        return this;
    }

    public Listening listen(Party party, Multiaddr at) {
        return party.node().links().listen(at, this::accepted);
    }

    /** Listens at any port and says where. */
    public Multiaddr at(Party party) {
        return listen(party, ANY_PORT).addresses().getFirst();
    }

    public Dialing dial(Party party, Multiaddr to) {
        return party.node().links().dial(to, this::accepted, (why, reason) -> {
            failed += why;
            failedNs = simulator.nowNs();
        });
    }

    public LinkHandler accepted(Link made) {
        if (link != null) {
            throw new IllegalStateException("a second link");
        }
        link = made;
        linkedNs = simulator.nowNs();
        begins.accept(this);
        return this;
    }

    public Link link() {
        return Objects.requireNonNull(link);
    }

    public LinkEnd write(byte... data) {
        link().write(ByteBuffer.wrap(data));
        link().flush();
        return this;
    }

    @Override
    public void received(ByteBuffer data) {
        firstNs = firstNs < 0 ? simulator.nowNs() : firstNs;
        receivedNs = simulator.nowNs();
        receivedBytes += data.remaining();
        if (echoes) {
            link().write(data.duplicate());
        }
        if (keeps) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            bytes.writeBytes(copy);
        }
    }

    @Override
    public void pause() {
        if (echoes) {
            link().flush();
        }
    }

    @Override
    public void sent(int count) {
        sentBytes += count;
    }

    @Override
    public void ended() {
        endedNs = simulator.nowNs();
        log.add("ended");
        if (echoes) {
            link().finish();
        }
    }

    @Override
    public void closed(String why, String reason) {
        code = why;
        closedNs = simulator.nowNs();
        log.add("closed " + why);
    }
}
