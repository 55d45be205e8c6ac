package dev.starling.cli.seed;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.config.AllowList;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.internal.core.text.SizeText;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import dev.starling.seed.SeedOptions;
import dev.starling.transfer.TransitRelay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The allow-lists and total limits of a seed's services. A reload can change all of them. */
@OptionTraits(OptionTrait.RELOADABLE)
final class AdmissionOptions {
    private static final int RESERVATIONS_MAX = 65_536;
    /** Each circuit has two of the host's 32,768 streams. */
    private static final int CIRCUITS_MAX = 16_384;

    private static final int CIRCUITS_OF_PEER_MAX = 4096;

    /** The limit for transit connections and TURN allocations, each of which has a socket. */
    private static final int SOCKETS_MAX = 20_000;

    private static final int MAILBOXES_MAX = 20_000;
    private static final long BYTES_MIN = 1024;

    @OptionTraits({OptionTrait.RESTRICTS_ACCESS, OptionTrait.NAMES_CONTACTS})
    @Option(
            names = "--relay-allow",
            paramLabel = "CLIENT",
            split = ",",
            order = 40,
            description =
                    "Only this peer id, IP address or network (CIDR) may register with the relay to be reachable through it; may be repeated. Any peer can still connect to a registered one. Default: all may register.")
    private List<String> relayAllow = new ArrayList<>();

    @Option(
            names = "--relay-max-reservations",
            paramLabel = "N",
            order = 41,
            description =
                    "Maximum number of peers that are registered with the relay at once, to be reachable through it. Default: 4096; maximum: 65536.")
    private @Nullable Integer relayReservations;

    @Option(
            names = "--relay-max-circuits",
            paramLabel = "N",
            order = 42,
            description =
                    "Maximum number of simultaneous connections through the relay. Default: 4096; maximum: 16384.")
    private @Nullable Integer relayCircuits;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Option(
            names = "--relay-max-reservations-per-ip",
            paramLabel = "N",
            order = 41,
            description =
                    "Maximum number of registered peers at one IP address. Default: no limit; when the relay is full, the address with the most peers loses one.")
    private @Nullable Integer relayReservationsOfIp;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Option(
            names = "--relay-max-circuits-per-peer",
            paramLabel = "N",
            order = 42,
            description =
                    "Maximum number of simultaneous connections through the relay to or from one peer. For more than the default, that peer must also accept more streams. Default: 240; maximum: 4096.")
    private @Nullable Integer relayCircuitsOfPeer;

    @Option(
            names = "--relay-total-rate",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 43,
            description =
                    "Bandwidth limit for all relayed connections together, in bytes per second. Default: 32 times --relay-rate.")
    private @Nullable Long relayRate;

    @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
    @Option(
            names = "--mailbox-allow",
            paramLabel = "NETWORK",
            split = ",",
            order = 44,
            description =
                    "Accept clients of the --mailbox server only from this IP address or network (CIDR); may be repeated. Default: all.")
    private List<String> mailboxAllow = new ArrayList<>();

    @Option(
            names = "--mailbox-max-connections",
            paramLabel = "N",
            order = 45,
            description = "Maximum number of simultaneous clients of the --mailbox server. Default and maximum: 2000.")
    private @Nullable Integer mailboxConnections;

    @Option(
            names = "--mailbox-max-mailboxes",
            paramLabel = "N",
            order = 46,
            description =
                    "Maximum number of open mailboxes on the --mailbox server; each transfer code uses one. Default: 2000; maximum: 20000.")
    private @Nullable Integer mailboxes;

    @Option(
            names = "--mailbox-max-storage",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 47,
            description =
                    "Maximum total size of the messages that the --mailbox server stores. Default and maximum: 12MiB.")
    private @Nullable Long mailboxStorage;

    @Option(
            names = "--mailbox-total-rate",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 48,
            description =
                    "Bandwidth limit for the messages of all mailbox clients together, in bytes per second. Default: 4MiB.")
    private @Nullable Long mailboxRate;

    @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
    @Option(
            names = "--transit-allow",
            paramLabel = "NETWORK",
            split = ",",
            order = 49,
            description =
                    "Accept clients of the --transit relay only from this IP address or network (CIDR); may be repeated. Default: all.")
    private List<String> transitAllow = new ArrayList<>();

    @Option(
            names = "--transit-max-connections",
            paramLabel = "N",
            order = 50,
            description =
                    "Maximum number of simultaneous connections to the --transit relay; a transfer needs two. Default: 2000.")
    private @Nullable Integer transitConnections;

    @Option(
            names = "--transit-total-rate",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 51,
            description =
                    "Bandwidth limit for all transit connections together, in bytes per second. Default: 32 times --relay-rate.")
    private @Nullable Long transitRate;

    @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
    @Option(
            names = "--turn-allow",
            paramLabel = "NETWORK",
            split = ",",
            order = 52,
            description =
                    "Accept TURN clients only from this IP address or network (CIDR); may be repeated. Default: all.")
    private List<String> turnAllow = new ArrayList<>();

    @Option(
            names = "--turn-max-allocations",
            paramLabel = "N",
            order = 53,
            description = "Maximum number of simultaneous TURN allocations (relayed addresses). Default: 1000.")
    private @Nullable Integer turnAllocations;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Option(
            names = "--turn-max-allocations-per-user",
            paramLabel = "N",
            order = 53,
            description =
                    "Maximum number of simultaneous TURN allocations of one user at one IP address. Default: 128.")
    private @Nullable Integer turnAllocationsOfUser;

    @Option(
            names = "--turn-total-rate",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 54,
            description =
                    "Bandwidth limit for all TURN allocations together, in bytes per second. Default: 32 times --relay-rate.")
    private @Nullable Long turnRate;

    private boolean toleratesUnknownContacts;

    AdmissionOptions() {}

    /** Accepts unknown names from the command line too. They were contacts at the start, and their removal must not block a reload. */
    void tolerateUnknownContacts() {
        toleratesUnknownContacts = true;
    }

    boolean isAnyGiven() {
        return hasRelayOption() || hasMailboxOption() || hasTransitOption() || hasTurnOption();
    }

    private boolean hasRelayOption() {
        return anyGiven(
                relayAllow, relayReservations, relayReservationsOfIp, relayCircuits, relayCircuitsOfPeer, relayRate);
    }

    private boolean hasMailboxOption() {
        return anyGiven(mailboxAllow, mailboxConnections, mailboxes, mailboxStorage, mailboxRate);
    }

    private boolean hasTransitOption() {
        return anyGiven(transitAllow, transitConnections, transitRate);
    }

    private boolean hasTurnOption() {
        return anyGiven(turnAllow, turnAllocations, turnAllocationsOfUser, turnRate);
    }

    private static boolean anyGiven(List<String> allowed, @Nullable Number... limits) {
        return !allowed.isEmpty() || Stream.of(limits).anyMatch(limit -> limit != null);
    }

    /** Validates the relay's options, and returns its settings if it is enabled. */
    Optional<ServiceSettings.Relay> relay(CliCommand command, boolean enabled, long userRate) {
        Checker check = new Checker(command, "--relay");
        if (!check.isEnabled(enabled, hasRelayOption())) {
            return Optional.empty();
        }
        RelayLimits usual = SeedOptions.RELAY_LIMITS;
        int reservations = check.count("-max-reservations", relayReservations, RelayOptions.PEERS, RESERVATIONS_MAX);
        RelayLimits limits = usual.reservations(reservations)
                .reservationsPerIp(check.count(
                        "-max-reservations-per-ip",
                        relayReservationsOfIp,
                        Math.max(reservations, usual.reservationsPerIp()),
                        RESERVATIONS_MAX))
                .circuits(check.count("-max-circuits", relayCircuits, usual.circuits(), CIRCUITS_MAX))
                .circuitsPerPeer(check.count(
                        "-max-circuits-per-peer", relayCircuitsOfPeer, usual.circuitsPerPeer(), CIRCUITS_OF_PEER_MAX))
                .bytesPerSecond(userRate);
        List<String> entries = relayAllow.stream()
                .map(entry -> Contacts.isName(entry) ? entry : check.resolve(entry))
                .toList();
        if (entries.stream().anyMatch(Contacts::isName)
                && (toleratesUnknownContacts || command.configuration().provides("--relay-allow"))) {
            AllowList unnamed = check.parse(
                    entries.stream().filter(entry -> !Contacts.isName(entry)).toList());
            // LiveSettings reports the unknown names and an unreadable file.
            return Optional.of(
                    new ServiceSettings.Relay(limits, check.policy(unnamed, relayRate, totalRate(userRate)), entries)
                            .with(Contacts.readOrNone(command.shell().environment())));
        }
        return Optional.of(new ServiceSettings.Relay(
                limits, check.policy(check.peers(relayAllow), relayRate, totalRate(userRate)), entries));
    }

    /** Validates the mailbox server's options, and returns its settings if it is enabled. */
    Optional<ServiceSettings.Mailbox> mailbox(CliCommand command, boolean enabled) {
        Checker check = new Checker(command, "--mailbox");
        if (!check.isEnabled(enabled, hasMailboxOption())) {
            return Optional.empty();
        }
        MailboxLimits most = MailboxLimits.DEFAULT;
        MailboxLimits limits = most.mailboxes(check.count("-max-mailboxes", mailboxes, most.mailboxes(), MAILBOXES_MAX))
                .bytes(check.bytes("-max-storage", mailboxStorage, most.bytes(), most.bytes()));
        return Optional.of(new ServiceSettings.Mailbox(
                limits,
                check.count(
                        "-max-connections",
                        mailboxConnections,
                        SeedOptions.MAILBOX_CONNECTIONS,
                        SeedOptions.MAILBOX_CONNECTIONS),
                check.policy(check.networks(mailboxAllow), mailboxRate, SeedOptions.MAILBOX_BYTES_PER_SECOND)));
    }

    /** Validates the transit relay's options, and returns its settings if it is enabled. */
    Optional<TransitRelay.Settings> transit(CliCommand command, boolean enabled, long userRate) {
        Checker check = new Checker(command, "--transit");
        if (!check.isEnabled(enabled, hasTransitOption())) {
            return Optional.empty();
        }
        return Optional.of(TransitRelay.Settings.DEFAULT
                .connections(check.count(
                        "-max-connections",
                        transitConnections,
                        TransitRelay.Settings.DEFAULT.connections(),
                        SOCKETS_MAX))
                .bytesPerSecond(userRate)
                .policy(check.policy(check.networks(transitAllow), transitRate, totalRate(userRate))));
    }

    /** Validates the TURN server's options, and returns its settings if it is enabled. */
    Optional<ServiceSettings.Turn> turn(
            CliCommand command, boolean enabled, long userRate, ServiceSettings.TurnAccounts accounts) {
        Checker check = new Checker(command, "--turn");
        if (!check.isEnabled(enabled, hasTurnOption())) {
            return Optional.empty();
        }
        TurnLimits usual = TurnLimits.DEFAULT;
        TurnLimits limits = usual.allocations(
                        check.count("-max-allocations", turnAllocations, usual.allocations(), SOCKETS_MAX))
                .allocationsPerUser(check.count(
                        "-max-allocations-per-user", turnAllocationsOfUser, usual.allocationsPerUser(), SOCKETS_MAX))
                .bytesPerSecond(userRate);
        return Optional.of(new ServiceSettings.Turn(
                limits, check.policy(check.networks(turnAllow), turnRate, totalRate(userRate)), accounts));
    }

    private static long totalRate(long userRate) {
        return Math.min(SeedOptions.USERS_AT_FULL_RATE * userRate, ServicePolicy.TOTAL_BYTES_PER_SECOND_MAX);
    }

    /** Returns the configuration key of each service's allow-list. */
    static List<String> allowListKeys() {
        return OptionTrait.RESTRICTS_ACCESS.keysOf(model());
    }

    private static CommandSpec model() {
        return CommandSpec.forAnnotatedObject(new AdmissionOptions());
    }

    /** Validates the options whose names begin with that of one service. */
    private record Checker(CliCommand command, String service) {
        boolean isEnabled(boolean enabled, boolean hasOption) {
            if (hasOption && !enabled) {
                List<String> names = model().options().stream()
                        .map(OptionSpec::longestName)
                        .filter(name -> name.startsWith(service + "-"))
                        .sorted()
                        .toList();
                throw command.usage(String.join(", ", names) + " require " + service + "; add " + service
                        + " or --all, or remove these options");
            }
            return enabled;
        }

        int count(String suffix, @Nullable Integer value, int fallback, int max) {
            if (value != null && (value < 1 || value > max)) {
                throw command.usage(service + suffix + " must be from 1 to " + max + ", not " + value);
            }
            return value == null ? fallback : value;
        }

        long bytes(String suffix, @Nullable Long value, long fallback, long max) {
            if (value != null && (value < BYTES_MIN || value > max)) {
                throw command.usage(service + suffix + " must be from " + SizeText.of((double) BYTES_MIN) + " to "
                        + SizeText.of((double) max) + ", not " + value + " bytes");
            }
            return value == null ? fallback : value;
        }

        ServicePolicy policy(AllowList allowed, @Nullable Long rate, long fallback) {
            return ServicePolicy.OPEN
                    .allowed(allowed)
                    .totalBytesPerSecond(
                            bytes("-total-rate", rate, fallback, ServicePolicy.TOTAL_BYTES_PER_SECOND_MAX));
        }

        AllowList peers(List<String> entries) {
            String option = service + "-allow";
            // Removing the last entry from a list must not admit everyone.
            if (entries.isEmpty()
                    && (command.configuration().provides(option)
                            || command.given().contains(option))) {
                throw command.usage(option + " has no entries, which would allow every client; add an entry, or remove"
                        + " the setting to allow all");
            }
            return parse(entries);
        }

        AllowList parse(List<String> entries) {
            try {
                return AllowList.parse(entries.stream().map(this::resolve).toList());
            } catch (IllegalArgumentException invalid) {
                throw command.usage(service + "-allow: " + invalid.getMessage()
                        + "; write an address like 192.0.2.7, or a network like 192.0.2.0/24 or 2001:db8::/32");
            }
        }

        /** Replaces a contact name, a ticket or a multiaddr with its peer id. */
        private String resolve(String entry) {
            try {
                if (Contacts.isName(entry)) {
                    return Contacts.read(command.shell().environment())
                            .resolve(entry)
                            .peerId()
                            .toString();
                }
                return Ticket.isTicket(entry) || entry.startsWith("/")
                        ? Ticket.parse(entry).peerId().toString()
                        : entry;
            } catch (PeerException invalid) {
                throw command.usage(service + "-allow: \"" + entry
                        + "\" is not an IP address, a network or a known peer: " + invalid.getMessage());
            }
        }

        AllowList networks(List<String> entries) {
            AllowList list = peers(entries);
            if (!list.peers().isEmpty()) {
                throw command.usage(service + "-allow cannot take the peer id "
                        + list.peers().iterator().next()
                        + ", because this protocol has no peer ids; give an IP address or a network");
            }
            return list;
        }
    }
}
