package dev.starling.internal.sockets.discovery;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.http.address.SocketAddresses;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.dns.DnsErrorCauseException;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverChannelStrategy;
import io.netty.resolver.dns.DnsNameResolverTimeoutException;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Performs single DNS queries. Only the event loop's thread may use it. */
final class DnsLookups implements AutoCloseable {
    /** The maximum number of queries for one lookup, including aliases and fallback servers. */
    private static final int QUERIES_MAX = 8;

    /** Netty does not report the TTL of a CNAME record, so the records behind an alias get at most this one. */
    private static final long ALIAS_TTL_SECONDS = 60;

    private final EventLoop loop;
    private final DnsNameResolver resolver;
    /**
     * The system's resolver, which is used for addresses unless servers are configured. It cannot query other record
     * types.
     */
    private final @Nullable SystemResolver system;

    DnsLookups(EventLoop loop, DnsSettings settings) {
        this.loop = loop;
        DnsNameResolverBuilder builder = new DnsNameResolverBuilder(loop)
                .datagramChannelFactory(NioDatagramChannel::new)
                // Responses that exceed a datagram, as some bootstrap lists do, are fetched over TCP.
                .socketChannelFactory(NioSocketChannel::new)
                // A new source port for each resolution makes forgery harder (RFC 5452 §9.2).
                .datagramChannelStrategy(DnsNameResolverChannelStrategy.ChannelPerResolution)
                .queryTimeoutMillis(settings.queryTimeoutMs())
                .maxQueriesPerResolve(QUERIES_MAX)
                // The names in bootstrap lists are fully qualified.
                .searchDomains(List.of())
                .ndots(1);
        if (!settings.servers().isEmpty()) {
            builder.nameServerProvider(new SequentialDnsServerAddressStreamProvider(
                    settings.servers().stream().map(SocketAddresses::of).toList()));
        } else if (Platform.current().resolverFile().isEmpty()) {
            builder.nameServerProvider(new CurrentNameServers(CurrentNameServers::ofSystem));
        } else {
            builder.nameServerProvider(
                    new ResolvConfServers(Platform.current().resolverFile().orElseThrow()));
        }
        resolver = builder.build();
        system = settings.servers().isEmpty() ? new SystemResolver(loop) : null;
    }

    /**
     * Starts a query.
     *
     * @param answer called on the event loop, possibly before this method returns, unless the future is cancelled first
     * @return a future by which the query can be cancelled
     */
    Future<?> query(DnsaddrOutput.Lookup lookup, Consumer<? super LookupResult> answer) {
        if (system != null && lookup.kind() != DnsaddrOutput.Kind.TXT) {
            return system.query(lookup, answer);
        }
        DnsRecordType type = switch (lookup.kind()) {
            case TXT -> DnsRecordType.TXT;
            case A -> DnsRecordType.A;
            case AAAA -> DnsRecordType.AAAA;
        };
        Future<List<DnsRecord>> records;
        try {

            records = resolver.resolveAll(new DefaultDnsQuestion(absoluteName(lookup), type));
        } catch (IllegalArgumentException e) {
            answer.accept(LookupResult.failed(lookup.lookup(), "not a domain name: " + e.getMessage()));
            return loop.newFailedFuture(e);
        }
        records.addListener((Future<List<DnsRecord>> done) -> {
            if (done.isSuccess()) {
                answer.accept(read(lookup, type, done.getNow()));
            } else if (!done.isCancelled()) {
                answer.accept(failure(lookup.lookup(), done.cause()));
            }
        });
        return records;
    }

    private static String absoluteName(DnsaddrOutput.Lookup lookup) {
        return lookup.name().endsWith(".") ? lookup.name() : lookup.name() + ".";
    }

    private static LookupResult read(DnsaddrOutput.Lookup lookup, DnsRecordType type, List<DnsRecord> records) {
        List<String> texts = new ArrayList<>();
        List<IpAddress> ips = new ArrayList<>();
        long ttlSeconds = Integer.MAX_VALUE;
        for (DnsRecord record : records) {
            if (record.type().equals(type) && record instanceof DnsRawRecord raw) {
                // RFC 2181: the lowest TTL of a set applies (§5.2), and one with the highest bit set means zero (§8).
                ttlSeconds = Math.min(ttlSeconds, Math.max(0, (int) record.timeToLive()));
                if (!record.name().equalsIgnoreCase(absoluteName(lookup))) {
                    ttlSeconds = Math.min(ttlSeconds, ALIAS_TTL_SECONDS);
                }
                if (type.equals(DnsRecordType.TXT)) {
                    texts.add(text(raw.content()));
                } else if (raw.content().readableBytes() == (type.equals(DnsRecordType.A) ? 4 : 16)) {
                    byte[] bytes = new byte[raw.content().readableBytes()];
                    raw.content().readBytes(bytes);
                    ips.add(IpAddress.of(bytes));
                }
            }
            ReferenceCountUtil.release(record);
        }
        if (texts.isEmpty() && ips.isEmpty()) {
            return LookupResult.failed(lookup.lookup(), "has no " + lookup.kind() + " record");
        }
        DnsaddrInput found = type.equals(DnsRecordType.TXT)
                ? new DnsaddrInput.Texts(lookup.lookup(), texts)
                : new DnsaddrInput.Addresses(lookup.lookup(), ips);
        return LookupResult.of(found, Duration.ofSeconds(ttlSeconds));
    }

    /** Returns the concatenated strings of a TXT record. An address above 255 bytes needs several. */
    private static String text(ByteBuf content) {
        StringBuilder text = new StringBuilder();
        while (content.isReadable()) {
            int length = Math.min(content.readUnsignedByte(), content.readableBytes());
            text.append(content.readCharSequence(length, StandardCharsets.UTF_8));
        }
        return text.toString();
    }

    /** Gives a short reason where possible, because Netty's messages repeat the whole query. */
    private static LookupResult failure(int lookup, Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof DnsErrorCauseException error) {
            return error.getCode().equals(DnsResponseCode.NXDOMAIN)
                    ? LookupResult.failed(lookup, "there is no such name")
                    : LookupResult.unanswered(lookup);
        }
        return root instanceof DnsNameResolverTimeoutException || root instanceof SocketException
                ? LookupResult.unanswered(lookup)
                : LookupResult.failed(lookup, String.valueOf(root.getMessage()));
    }

    @Override
    public void close() {
        resolver.close();
        if (system != null) {
            system.close();
        }
    }
}
