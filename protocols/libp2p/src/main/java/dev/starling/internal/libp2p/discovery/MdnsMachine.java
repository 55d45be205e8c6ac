package dev.starling.internal.libp2p.discovery;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.libp2p.discovery.wire.DnsDecoder;
import dev.starling.internal.libp2p.discovery.wire.DnsEncoder;
import dev.starling.internal.libp2p.discovery.wire.DnsMessage;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The mDNS querier and responder of one peer (libp2p discovery/mdns.md). It discovers other peers and announces the
 * local one. The driver provides one socket for each interface and address family. That socket has joined the multicast
 * group on its interface and receives nothing from other interfaces.
 *
 * <p>{@link MdnsCommand.Attach} for each link and {@link MdnsCommand.Addresses} may arrive at any time;
 * {@link MdnsCommand.Stop} is the last command. Every message goes to the multicast group of a link, never to a unicast
 * address.
 */
public final class MdnsMachine implements Machine<DatagramInput<MdnsCommand>, DatagramOutput<MdnsEvent>> {
    private final PeerId self;
    private final MdnsConfig config;
    private final SequencedMap<Integer, MdnsLink> links = new LinkedHashMap<>();
    private final SequencedMap<IpAddress, TokenBucket> sources = new LinkedHashMap<>();
    private final MdnsPeerCache cache;
    private final MdnsResponseReader reader;
    private final EnumMap<MdnsRejection, Long> rejected = new EnumMap<>(MdnsRejection.class);
    private @Nullable LocalMdnsRecords records;
    private boolean stopped;
    private long queriesOut;
    private long answersOut;

    /** Creates a machine that has no links yet. */
    public MdnsMachine(PeerId self, MdnsConfig config) {
        this.self = self;
        this.config = config;
        cache = new MdnsPeerCache(config);
        reader = new MdnsResponseReader(self, config, this::reject);
    }

    @Override
    public void handle(DatagramInput<MdnsCommand> input, Env<? super DatagramOutput<MdnsEvent>> env) {
        if (stopped) {
            return;
        }
        LocalMdnsRecords local = records;
        if (local == null) {
            local = new LocalMdnsRecords(self, config, env.random());
            records = local;
        }
        switch (input) {
            case DatagramInput.Received<MdnsCommand>(int socket, Endpoint from, byte[] data) ->
                onDatagram(socket, from, data, local, env);
            case DatagramInput.Command<MdnsCommand>(MdnsCommand command) -> command(command, local, env);
            case DatagramInput.SocketFailed<MdnsCommand>(int socket, String reason) -> detach(socket, env);
            case DatagramInput.SocketOpened<MdnsCommand> attachedByCommand -> {}
            case DatagramInput.Tick<MdnsCommand>() -> {}
        }
        runTimers(local, env);
    }

    private void command(MdnsCommand command, LocalMdnsRecords local, Env<? super DatagramOutput<MdnsEvent>> env) {
        switch (command) {
            case MdnsCommand.Attach attach -> attach(attach, env);
            case MdnsCommand.Detach(int socket) -> detach(socket, env);
            case MdnsCommand.Addresses(List<Multiaddr> addresses) -> {
                if (local.setAddresses(addresses)) {
                    links.values().forEach(link -> onAddressesChanged(link, local, env));
                }
            }
            case MdnsCommand.Stop() -> {
                links.values().forEach(link -> goodbye(link, local, env));
                stopped = true;
            }
        }
    }

    private static void onAddressesChanged(
            MdnsLink link, LocalMdnsRecords local, Env<? super DatagramOutput<MdnsEvent>> env) {
        if (local.hasAddressFor(link)) {
            link.announce(env.nowNs());
        } else {
            goodbye(link, local, env);
        }
    }

    private static void goodbye(MdnsLink link, LocalMdnsRecords local, Env<? super DatagramOutput<MdnsEvent>> env) {
        if (link.announced) {
            link.announced = false;
            send(link, local.goodbye(), env);
        }
    }

    private void attach(MdnsCommand.Attach attach, Env<? super DatagramOutput<MdnsEvent>> env) {
        MdnsLink link = links.get(attach.socket());
        if (link == null) {
            if (links.size() >= config.limits().links()) {
                reject(MdnsRejection.TABLE_FULL);
                return;
            }
            link = new MdnsLink(attach.socket(), attach.group(), config, env.nowNs());
            links.put(attach.socket(), link);
        }
        link.subnets(attach.subnets());
        link.start(env.nowNs(), env.random());
    }

    private void detach(int socket, Env<? super DatagramOutput<MdnsEvent>> env) {
        if (links.remove(socket) != null) {
            cache.detach(socket, events(env));
        }
    }

    private static Env<MdnsEvent> events(Env<? super DatagramOutput<MdnsEvent>> env) {
        return env.as(event -> env.out(new DatagramOutput.Notify<>(event)));
    }

    private void runTimers(LocalMdnsRecords local, Env<? super DatagramOutput<MdnsEvent>> env) {
        if (stopped) {
            return;
        }
        long now = env.nowNs();
        Set<Integer> refreshSockets = cache.tick(events(env));
        for (MdnsLink link : links.values()) {
            if (refreshSockets.contains(link.socket)) {
                link.querySoon(now, env.random());
            }
            if (link.dueQuery(now)) {
                query(link, local, env);
                // discovery/mdns.md, Request: a peer responds to its own query, so that other peers discover it
                // passively.
                link.scheduleResponse(Set.of(LocalMdnsRecords.RecordKind.PTR), null, false, now, env.random());
            }
            if (link.dueAnnouncement(now)) {
                link.scheduleResponse(Set.of(LocalMdnsRecords.RecordKind.PTR), null, false, now, env.random());
            }
            Set<LocalMdnsRecords.RecordKind> due = link.takeDueResponse(now);
            if (!due.isEmpty()) {
                for (DnsMessage message : local.messages(due, link)) {
                    answersOut++;
                    link.announced = true;
                    send(link, message, env);
                }
            }
        }
    }

    private void query(MdnsLink link, LocalMdnsRecords local, Env<? super DatagramOutput<MdnsEvent>> env) {
        List<DnsMessage.Question> question = List.of(new DnsMessage.Question(local.service, DnsRecord.PTR, false));
        List<DnsRecord> known = cache.knownAnswers(link.socket, local.service, env.nowNs());
        DnsMessage message = DnsMessage.query(question, known);
        // Drop known answers that do not fit. Those peers merely respond again, which refreshes their records.
        while (!known.isEmpty()
                && DnsEncoder.encode(message).length > config.limits().packetBytes()) {
            known = known.subList(0, known.size() / 2);
            message = DnsMessage.query(question, known);
        }
        queriesOut++;
        send(link, message, env);
    }

    private static void send(MdnsLink link, DnsMessage message, Env<? super DatagramOutput<MdnsEvent>> env) {
        env.out(new DatagramOutput.Send<>(link.socket, link.group, DnsEncoder.encode(message)));
    }

    private void onDatagram(
            int socket,
            Endpoint from,
            byte[] data,
            LocalMdnsRecords local,
            Env<? super DatagramOutput<MdnsEvent>> env) {
        MdnsLink link = links.get(socket);
        if (link == null) {
            reject(MdnsRejection.NO_LINK);
            return;
        }
        // RFC 6762 §11. Contrary to §6, the source port is not checked, because rust-libp2p does not respond from port
        // 5353.
        if (!link.isOnLink(from.ip())) {
            reject(MdnsRejection.NOT_LOCAL);
            return;
        }
        if (!rateLimit(from.ip(), link).take(1, env.nowNs()) || !link.rateLimit.take(1, env.nowNs())) {
            reject(MdnsRejection.RATE);
            return;
        }
        DnsMessage message;
        try {
            message = DnsDecoder.decode(data);
        } catch (DnsDecoder.MalformedMessageException e) {
            reject(MdnsRejection.MALFORMED);
            return;
        }
        // RFC 6762 §18.3, §18.11: messages with a non-zero opcode or response code are silently ignored.
        if ((message.flags() & (DnsMessage.OPCODE | DnsMessage.RCODE)) == 0) {
            if (message.isResponse()) {
                onResponse(link, from, message, local, env);
            } else {
                onQuery(link, from, message, local, env);
            }
        }
    }

    private TokenBucket rateLimit(IpAddress ip, MdnsLink link) {
        TokenBucket budget = sources.remove(ip);
        if (budget == null) {
            MdnsConfig.Limits limits = config.limits();
            // All peers on this machine share one source address, such as loopback, so that address gets a higher
            // limit.
            int rate = link.isOwn(ip) ? limits.linkDatagramsPerSecond() / 2 : limits.datagramsPerSecond();
            budget = MdnsLink.rateLimitOf(rate);
            if (sources.size() >= config.limits().sources()) {
                sources.pollFirstEntry();
            }
        }
        sources.putLast(ip, budget);
        return budget;
    }

    private void onQuery(
            MdnsLink link,
            Endpoint from,
            DnsMessage message,
            LocalMdnsRecords local,
            Env<? super DatagramOutput<MdnsEvent>> env) {
        boolean known = local.isKnownAnswer(message.answers());
        if (message.questions().isEmpty() && known) {
            link.suppressResponse(from);
            return;
        }
        for (DnsMessage.Question question : message.questions()) {
            Set<LocalMdnsRecords.RecordKind> asked = local.matching(question);
            if (asked.contains(LocalMdnsRecords.RecordKind.PTR)) {
                if (message.answers().isEmpty()) {
                    link.onDuplicateQuestion(from, env.nowNs());
                }
                if (known) {
                    asked.remove(LocalMdnsRecords.RecordKind.PTR);
                }
            }
            if (!asked.isEmpty()) {
                link.scheduleResponse(asked, from, message.truncated(), env.nowNs(), env.random());
            }
        }
    }

    private void onResponse(
            MdnsLink link,
            Endpoint from,
            DnsMessage message,
            LocalMdnsRecords local,
            Env<? super DatagramOutput<MdnsEvent>> env) {
        List<DnsRecord> all = new ArrayList<>(message.answers());
        all.addAll(message.additionals());
        MdnsPeerCache.Source source = new MdnsPeerCache.Source(link.socket, from.ip());
        cache.goodbye(source, reader.goodbyes(all, local), env.nowNs());
        for (MdnsPeerCache.Announcement announcement : reader.announcements(all, link, from, local)) {
            if (!cache.add(source, announcement, events(env))) {
                reject(MdnsRejection.TABLE_FULL);
            }
        }
    }

    private void reject(MdnsRejection reason) {
        rejected.merge(reason, 1L, Long::sum);
    }

    @Override
    public long deadlineNs() {
        if (stopped) {
            return Env.NEVER;
        }
        long next = cache.nextNs();
        for (MdnsLink link : links.values()) {
            next = Math.min(next, link.deadlineNs());
        }
        return next;
    }

    /** Returns the counters sorted by name: queries and responses sent, cached peers, and rejections by reason. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        rejected.forEach((reason, count) -> all.put("rejected." + reason.code(), count));
        all.put("out.queries", queriesOut);
        all.put("out.answers", answersOut);
        all.put("peers", (long) cache.size());
        return all;
    }
}
