package dev.starling.cli.identity;

import dev.starling.cli.frame.Console;
import dev.starling.cli.profile.Configuration;
import dev.starling.node.network.PublicServices;
import java.util.List;

/** What {@code init} tells a user whose profile depends on public services. */
final class PublicNetworkNotes {
    static final String OWN_SEED = "run 'starling seed --all' on a public machine, and 'starling init HOST' here";

    private static final String LOCAL =
            "Machines in one local network need no server; use 'starling pair NAME --lan' or 'starling fleet add NAME --lan'.";

    private PublicNetworkNotes() {}

    static void explainNetwork(Console console) {
        console.note(List.of(
                "commands will use the public IPFS network to find peers and to start hole punching.",
                "Its nodes learn your peer id, your IP addresses, when you are online, and whom you look for, but no content.",
                "Its relays carry only 2 minutes and 128 KiB, so you need a direct path. 'send' and 'pair' use"
                        + " magic-wormhole's public servers.",
                "To avoid all this, " + OWN_SEED + "."));
    }

    static void explainRouter(Console console) {
        console.note(List.of(
                "'starling ipfs' will also ask " + Configuration.PUBLIC_ROUTER
                        + " for providers, because much content is known only to indexers.",
                "Its operator learns your IP address and the CIDs that you fetch, and passes the CIDs on to indexers.",
                "To decline, run 'starling init --no-delegated-router'."));
    }

    /** Says which services work. Returns the reason to fail if none does, and otherwise an empty string. */
    static String report(PublicServices found, Console console) {
        if (!found.bootstrap() && !found.mailbox()) {
            return "the profile is saved, but the public IPFS network and the mailbox server cannot be reached. If this machine"
                    + " is online, they may be gone or blocked: " + OWN_SEED + ". " + LOCAL;
        }
        if (!found.bootstrap()) {
            console.note(List.of(
                    "the mailbox server works, so 'send' and 'pair' do.",
                    "The public IPFS network cannot be reached, so machines in different networks will not find each other.",
                    "Its bootstrap nodes may be gone or blocked: " + OWN_SEED + "."));
        } else if (!found.mailbox()) {
            console.note(List.of(
                    "the public IPFS network works, so contacts can find each other.",
                    "The mailbox server cannot be reached, so codes do not work over the internet: " + OWN_SEED + ".",
                    LOCAL));
        } else {
            console.note("the public IPFS network and the mailbox server work from this machine");
        }
        if (!found.furtherNodes().isEmpty()) {
            console.note("the usual bootstrap nodes did not respond, so commands will also try those that Kubo lists");
        }
        return "";
    }
}
