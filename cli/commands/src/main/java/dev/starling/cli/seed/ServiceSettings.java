package dev.starling.cli.seed;

import dev.starling.cli.operations.LogFormat;
import dev.starling.cli.operations.LogLevel;
import dev.starling.config.AllowList;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.node.profile.Contacts;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import dev.starling.transfer.TransitRelay;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The validated settings that a seed can change while it runs. Those of a disabled service are empty. */
record ServiceSettings(
        LogLevel logLevel,
        LogFormat logFormat,
        Optional<Relay> relay,
        Optional<Mailbox> mailbox,
        Optional<TransitRelay.Settings> transit,
        Optional<Turn> turn) {
    /**
     * The relay's settings.
     *
     * @param entries the allow-list with its contact names, which the policy has resolved
     */
    record Relay(RelayLimits limits, ServicePolicy policy, List<String> entries) {
        boolean namesContacts() {
            return entries.stream().anyMatch(Contacts::isName);
        }

        /** Resolves the names again. A name that is no longer a contact allows no client. */
        Relay with(Contacts contacts) {
            List<String> resolved = entries.stream()
                    .flatMap(entry -> Contacts.isName(entry)
                            ? contacts
                                    .named(entry)
                                    .map(ticket -> ticket.peerId().toString())
                                    .stream()
                            : Stream.of(entry))
                    .toList();
            AllowList allowed = resolved.isEmpty() ? AllowList.CLOSED : AllowList.parse(resolved);
            return new Relay(limits, policy.allowed(allowed), entries);
        }
    }

    record Mailbox(MailboxLimits limits, int connections, ServicePolicy policy) {}

    record Turn(TurnLimits limits, ServicePolicy policy, TurnAccounts accounts) {}

    record TurnAccounts(Map<String, String> passwords, Optional<String> secret) {
        @Override
        public String toString() {
            return "TurnAccounts" + passwords.keySet();
        }
    }

    /** Selects the services of a new seed, and sets their limits. */
    void apply(SeedOptions seed) {
        seed.service(SeedService.RELAY, relay.isPresent())
                .service(SeedService.MAILBOX, mailbox.isPresent())
                .service(SeedService.TRANSIT, transit.isPresent())
                .service(SeedService.TURN, turn.isPresent());
        relay.ifPresent(wanted -> seed.relay(wanted.limits(), wanted.policy()));
        mailbox.ifPresent(wanted -> seed.mailbox(wanted.limits(), wanted.connections(), wanted.policy()));
        transit.ifPresent(seed::transit);
        turn.ifPresent(wanted -> {
            seed.turn(wanted.limits(), wanted.policy());
            wanted.accounts().passwords().forEach(seed::turnUser);
            wanted.accounts().secret().ifPresent(seed::turnSecret);
        });
    }

    /** Returns the names of the enabled services that have no allow-list. */
    List<String> openServices() {
        return Stream.of(
                        ifOpen("relay", relay.map(Relay::policy)),
                        ifOpen("mailbox", mailbox.map(Mailbox::policy)),
                        ifOpen("transit", transit.map(TransitRelay.Settings::policy)),
                        ifOpen("turn", turn.map(Turn::policy)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> ifOpen(String service, Optional<ServicePolicy> policy) {
        return policy.filter(one -> one.allowed().isOpen()).map(_ -> service);
    }

    /**
     * Returns the settings after a reload, which neither starts nor stops a service. A service that the new settings disable must not
     * lose its allow-list until the restart.
     */
    ServiceSettings reloaded(ServiceSettings next) {
        return new ServiceSettings(
                next.logLevel,
                next.logFormat,
                relay.map(next.relay::orElse),
                mailbox.map(next.mailbox::orElse),
                transit.map(next.transit::orElse),
                turn.map(next.turn::orElse));
    }

    ServiceSettings with(Relay changed) {
        return new ServiceSettings(logLevel, logFormat, Optional.of(changed), mailbox, transit, turn);
    }

    /** Returns these settings without the clients that further allow-lists, given by their keys, exclude. */
    ServiceSettings within(Map<String, AllowList> lists) {
        BiFunction<String, ServicePolicy, ServicePolicy> narrow =
                (key, policy) -> policy.allowed(policy.allowed().intersect(lists.getOrDefault(key, AllowList.OPEN)));
        return new ServiceSettings(
                logLevel,
                logFormat,
                relay.map(one -> new Relay(one.limits(), narrow.apply("relay-allow", one.policy()), one.entries())),
                mailbox.map(one ->
                        new Mailbox(one.limits(), one.connections(), narrow.apply("mailbox-allow", one.policy()))),
                transit.map(one -> one.policy(narrow.apply("transit-allow", one.policy()))),
                turn.map(one -> new Turn(one.limits(), narrow.apply("turn-allow", one.policy()), one.accounts())));
    }
}
