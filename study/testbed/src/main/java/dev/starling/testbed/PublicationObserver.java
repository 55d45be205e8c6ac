package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.groups.SrpObserver;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import java.util.List;
import java.util.Map;

/**
 * Reports what one peer publishes in its group. The observer learns a message's id before the first packet leaves, whereas the
 * application may learn it only after others have received the message.
 */
final class PublicationObserver implements SrpObserver {
    /** A request that the peer refuses gets no event, so it stays until later ones displace it. */
    private static final int REQUESTS_MAX = 4096;

    private record Request(long timeNs, String text) {}

    private final JobNetwork net;
    private final int number;
    private final Map<Long, Request> requests = BoundedMap.fifo(REQUESTS_MAX);

    PublicationObserver(JobNetwork net, int number) {
        this.net = net;
        this.number = number;
    }

    @Override
    public synchronized void srpCommand(SrpCommand command) {
        if (command instanceof SrpCommand.Publish publish) {
            requests.put(
                    publish.token(), new Request(net.nowNs(), publish.message().text()));
        }
    }

    @Override
    public synchronized void srpEvent(SrpEvent event) {
        if (event instanceof SrpEvent.Published(long token, List<Bytes> ids)) {
            Request request = requests.remove(token);
            if (request != null) {
                net.published(number, JobNetwork.item(ids.getFirst()), request.text, request.timeNs);
            }
        }
    }

    @Override
    public void srpPacketStored(Bytes packetId, Bytes from) {}
}
