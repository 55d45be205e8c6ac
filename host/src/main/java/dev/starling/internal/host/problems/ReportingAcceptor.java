package dev.starling.internal.host.problems;

import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import java.util.function.Consumer;

/** A listener's acceptor through which a transport can also report its limits, which apply before there is a link. */
public record ReportingAcceptor(LinkAcceptor acceptor, Consumer<Limit> reached) implements LinkAcceptor {
    @Override
    public LinkHandler accepted(Link link) {
        return acceptor.accepted(link);
    }
}
