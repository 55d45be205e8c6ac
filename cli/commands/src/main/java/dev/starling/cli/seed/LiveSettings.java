package dev.starling.cli.seed;

import dev.starling.config.AllowList;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.reach.Ticket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The settings in effect in a running seed, which follow reloads and changes of the contacts. This class is thread-safe. */
final class LiveSettings {
    private final WatchedContacts contacts;
    private final Consumer<String> warnings;

    /** The allow-lists of the invalid files since the last valid one. */
    private final Map<String, AllowList> stillNamed = new HashMap<>();

    private volatile ServiceSettings current;
    private @Nullable Map<String, Ticket> applied;

    LiveSettings(ServiceSettings initial, Map<String, String> environment, Consumer<String> warnings) {
        current = initial;
        contacts = new WatchedContacts(environment, warnings);
        this.warnings = warnings;
    }

    boolean isRelayOpen() {
        return current.openServices().contains("relay");
    }

    /** Passes reloaded settings to the services, and warns about each service that loses its allow-list. */
    synchronized void reload(ServiceSettings next, Consumer<ServiceSettings> services) {
        List<String> openBefore = current.openServices();
        current = current.reloaded(next);
        applied = null;
        stillNamed.clear();
        services.accept(current);
        for (String service : current.openServices()) {
            if (!openBefore.contains(service)) {
                warnings.accept("the " + service + " service is now open to every client, because " + service
                        + "-allow is no longer set; to restrict it, restore that key and reload again");
            }
        }
    }

    /** Withdraws the access of the clients that an invalid file no longer names. */
    synchronized void narrow(Map<String, AllowList> lists, Consumer<ServiceSettings> services) {
        for (String key : NamedClients.KEYS) {
            boolean open = current.openServices().contains(key.replace("-allow", ""));
            stillNamed.merge(
                    key, lists.getOrDefault(key, open ? AllowList.OPEN : AllowList.CLOSED), AllowList::intersect);
        }
        current = current.within(stillNamed);
        services.accept(current);
    }

    /** Passes new settings to the services if the relay's allow-list has names and the contacts have changed. */
    synchronized void followContacts(Consumer<ServiceSettings> services) {
        ServiceSettings.Relay relay = current.relay().orElse(null);
        if (relay == null || !relay.namesContacts()) {
            return;
        }
        Contacts now = contacts.current();
        if (!now.all().equals(applied)) {
            current = current.with(relay.with(now)).within(stillNamed);
            services.accept(current);
            applied = now.all();
            now.warningsFor("relay-allow", relay.entries()).forEach(warnings);
        }
    }
}
