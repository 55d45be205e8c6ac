package dev.starling.seed;

import dev.starling.config.TurnCredentials;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.bootstrap.NoticeBoard;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.host.listen.VirtualHost;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.http.address.HostAddresses;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.internal.transfer.web.MailboxWebServer;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransitRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The services of one run of a seed. They use the sockets of its peer, and therefore end with it. A disabled service is empty. */
final class SeedServices {
    /** The TURN realm, and the name of the generated user. */
    static final String REALM = "starling";

    private static final int PASSWORD_BYTES = 18;
    /** Clients renew their credentials every hour, and a browser keeps those that it got when it opened its page. */
    private static final Duration CREDENTIAL_LIFETIME = Duration.ofHours(12);

    final Peer peer;
    final List<Endpoint> endpoints;
    final Optional<RelayService> relay;
    List<Multiaddr> relayAddresses = List.of();
    Optional<Dht> dht = Optional.empty();
    Optional<StunServer> stun = Optional.empty();
    Optional<Endpoint> stunEndpoint = Optional.empty();
    Optional<Endpoint> turnEndpoint = Optional.empty();
    volatile Optional<String> generatedPassword = Optional.empty();
    volatile Map<String, String> turnUsers;
    Optional<Mailboxes> mailboxes = Optional.empty();
    Optional<Endpoint> mailboxEndpoint = Optional.empty();
    Optional<TransitRelay> transit = Optional.empty();
    Optional<Endpoint> transitEndpoint = Optional.empty();

    private final SeedOptions options;
    private final SeedPorts ports;
    private final Optional<VirtualHost> simulated;
    private Optional<MailboxWebServer> webServer = Optional.empty();
    private volatile Optional<String> issuingSecret = Optional.empty();

    SeedServices(
            Peer peer,
            SeedOptions options,
            SeedPorts ports,
            Optional<RelayService> relay,
            Optional<VirtualHost> simulated) {
        this.peer = peer;
        this.options = options;
        this.ports = ports;
        this.relay = relay;
        this.simulated = simulated;
        turnUsers = Collections.unmodifiableMap(options.turnUsers);
        Endpoint bound = peer.srpEndpoint();
        endpoints = reachable(bound.ip()).stream()
                .map(ip -> new Endpoint(ip, bound.port()))
                .toList();
    }

    void start(DatagramDriver datagrams) {
        if (relay.isPresent()) {
            relayAddresses = new RelayListeners(options, ports).start(ProtocolHost.of(peer), localAddresses());
        }
        if (options.runs(SeedService.DHT)) {
            IpAddress ip = options.announced.orElse(ports.listen.ip());
            DhtOptions scope = ip.isLoopback() || ip.isPrivate() ? DhtOptions.anyLocalDht() : DhtOptions.publicIpfs();
            dht = Optional.of(Dht.on(peer, scope.mode(DhtOptions.Mode.SERVER)));
        }
        if (options.runs(SeedService.STUN)) {
            startStun(datagrams);
        }
        if (options.runs(SeedService.TRANSIT)) {
            startTransit();
        }
        if (options.runs(SeedService.MAILBOX)) {
            startMailbox();
        }
        if (relay.isPresent()) {
            ServiceDirectory.serve(peer, this::directory);
            NoticeBoard.serve(peer);
        }
    }

    private List<IpAddress> localAddresses() {
        return simulated.map(host -> List.of(host.ip())).orElseGet(HostAddresses::localAddresses);
    }

    /** Returns the announced address, the bound one, or for a wildcard the machine's addresses of that family, public ones first. */
    private List<IpAddress> reachable(IpAddress bound) {
        if (options.announced.isPresent() || !bound.isWildcard()) {
            return List.of(options.announced.orElse(bound));
        }
        List<IpAddress> found = localAddresses().stream()
                .filter(ip -> ip.v4() == bound.v4())
                .sorted(Comparator.comparing(AddressScope::of))
                .toList();
        return found.isEmpty() ? List.of(bound) : found;
    }

    private void startStun(DatagramDriver datagrams) {
        List<Endpoint> sockets = ports.stunSockets();
        IpAddress ip = reachable(sockets.getFirst().ip()).getFirst();
        Optional<IpAddress> turnIp =
                options.runs(SeedService.TURN) ? Optional.of(options.turnAddress.orElse(ip)) : Optional.empty();
        // The host starts now, because its event loop needs file descriptors, and the first report may be that none are
        // left.
        Optional<ProtocolHost> host = turnIp.map(any -> ProtocolHost.of(peer));
        try {
            boolean hasIpv6 = localAddresses().stream().anyMatch(local -> !local.v4());
            StunServer server = new StunServer(
                    datagrams,
                    sockets,
                    hasIpv6,
                    turnIp.map(this::turnMachine),
                    options,
                    limit -> InternalHost.of(host.orElseThrow()).reached(limit));
            int port = server.boundEndpoints().getFirst().port();
            stun = Optional.of(server);
            stunEndpoint = Optional.of(new Endpoint(ip, port));
            turnEndpoint = turnIp.map(address -> new Endpoint(address, port));
        } catch (PeerException e) {
            throw ports.cannotStart(SeedService.STUN, "the STUN server on " + sockets, e);
        }
    }

    private TurnServerMachine turnMachine(IpAddress ip) {
        TurnUsers users = new TurnUsers(REALM, options.turnUsers, options.turnSecret);
        if (options.turnUsers.isEmpty() && options.turnSecret.isEmpty()) {
            String password = derive("starling turn operator");
            generatedPassword = Optional.of(password);
            issuingSecret = Optional.of(derive("starling turn secret"));
            users = TurnUsers.issuing(REALM, Map.of(REALM, password), issuingSecret.get(), options.publishesTurnUser);
        }
        TurnServerMachine machine = new TurnServerMachine(users, options.turnLimits, ip, localAddresses());
        machine.allowPrivatePeers(options.turnPrivateNetworks);
        machine.configure(options.turnLimits, options.turnPolicy);
        return machine;
    }

    void replaceTurnUsers(Map<String, String> passwords, Optional<String> secret) {
        if (generatedPassword.isEmpty() || !passwords.isEmpty() || secret.isPresent()) {
            generatedPassword = Optional.empty();
            issuingSecret = Optional.empty();
            turnUsers = Map.copyOf(passwords);
            stun.ifPresent(server -> server.replaceUsers(new TurnUsers(REALM, passwords, secret)));
        }
    }

    /** Returns a secret that lasts as long as the seed's key. */
    private String derive(String purpose) {
        return Base64.getUrlEncoder()
                .encodeToString(Hashes.hkdfSha256(
                        peer.identity().seed().toArray(), Bytes.utf8(purpose).toArray(), PASSWORD_BYTES));
    }

    private void startTransit() {
        Endpoint local = ports.of(SeedService.TRANSIT);
        try {
            TransitRelay server = TransitRelay.on(peer, Multiaddr.of(local, "tcp"), options.transit);
            server.onRefusal(options.refusals);
            transit = Optional.of(server);
            transitEndpoint = at(port(server.addresses()));
        } catch (PeerException e) {
            throw ports.cannotStart(SeedService.TRANSIT, "the transit relay on " + local, e);
        }
    }

    private void startMailbox() {
        Mailboxes server = Mailboxes.on(peer, options.mailboxLimits, "");
        server.configure(options.mailboxLimits, options.mailboxConnections, options.mailboxPolicy);
        server.onRefusal(options.refusals);
        mailboxes = Optional.of(server);
        TextStreams.serve(ProtocolHost.of(peer), MailboxUrl.STREAM_PROTOCOL, server);
        Endpoint local = ports.of(SeedService.MAILBOX);
        try {
            if (simulated.isPresent()) {
                Listening listener = simulated.get().listenForText(local, ip -> client -> server.accept(client, ip));
                mailboxEndpoint = at(port(listener.addresses()));
            } else {
                MailboxWebServer opened =
                        MailboxWebServer.open(server, local.ip().toString(), local.port());
                webServer = Optional.of(opened);
                mailboxEndpoint = at(opened.port());
            }
        } catch (IOException | PeerException e) {
            throw ports.cannotStart(SeedService.MAILBOX, "the mailbox server on " + local, e);
        }
    }

    private static int port(List<Multiaddr> bound) {
        return bound.getFirst().endpoint().orElseThrow().port();
    }

    private Optional<Endpoint> at(int port) {
        return Optional.of(new Endpoint(endpoints.getFirst().ip(), port));
    }

    private ServiceDirectory directory(PeerId caller) {
        long expirySeconds = Duration.ofMillis(ProtocolHost.of(peer).eventLoop().epochMs())
                .plus(CREDENTIAL_LIFETIME)
                .toSeconds();
        TurnCredentials turn = issuingSecret
                .filter(any -> options.publishesTurnUser.getAsBoolean())
                .map(secret -> TurnUsers.issue(caller.toString(), expirySeconds, secret))
                .orElse(new TurnCredentials("", ""));
        return new ServiceDirectory(
                mailboxEndpoint.map(Endpoint::port).orElse(0),
                transitEndpoint.map(Endpoint::port).orElse(0),
                stunEndpoint.map(Endpoint::port).orElse(0),
                turn.user(),
                turn.password());
    }

    /** Stops the services. During a drain, the result completes when the lost TURN allocations have been reported. */
    Optional<Pending<Boolean>> stop() {
        webServer.ifPresent(MailboxWebServer::close);
        transit.ifPresent(TransitRelay::close);
        return stun.filter(server -> peer.isDraining()).map(this::reportAllocations);
    }

    /** An allocation lasts for as long as its client renews it, so a drain does not wait for it. */
    private Pending<Boolean> reportAllocations(StunServer server) {
        ProtocolHost host = ProtocolHost.of(peer);
        Pending<Boolean> reported = host.pending();
        server.readCounters(counters -> {
            for (long i = 0; i < counters.getOrDefault("turn.allocations", 0L); i++) {
                InternalHost.of(host).inFlight().report(new CutOff("TURN allocation", Optional.empty(), false));
            }
            reported.complete(true);
        });
        return reported;
    }
}
