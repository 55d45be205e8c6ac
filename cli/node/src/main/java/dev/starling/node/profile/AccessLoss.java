package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The peers that a change of the profile excludes from one declared tunnel.
 *
 * @param names their names, or their peer ids if they have none
 * @param last whether the tunnel admits no peer afterwards
 */
public record AccessLoss(String tunnel, List<String> names, boolean last) {
    /** The configuration and the contacts at one moment. */
    public record Rules(List<Setting> settings, Contacts contacts) {
        private List<String> values(String tunnel, String key) {
            return settings.stream()
                    .filter(setting -> setting.path().equals(List.of("expose", tunnel, key)))
                    .flatMap(setting -> setting.values().stream())
                    .flatMap(value -> List.of(value.split(",")).stream())
                    .map(String::strip)
                    .toList();
        }

        private Stream<String> tunnels() {
            return settings.stream()
                    .filter(setting -> setting.table().size() == 2
                            && setting.table().getFirst().equals("expose"))
                    .map(setting -> setting.table().getLast())
                    .distinct();
        }

        private Set<PeerId> admitted(String tunnel) {
            Set<PeerId> peers = new LinkedHashSet<>();
            if (values(tunnel, "target").isEmpty()) {
                return peers;
            }
            List<String> entries = new ArrayList<>(values(tunnel, "allow"));
            if (values(tunnel, "public").contains("true")) {
                entries.addAll(contacts.all().keySet());
            }
            for (String entry : entries) {
                try {
                    TunnelDeclaration.idsOf(List.of(entry), contacts).forEach(peers::add);
                } catch (PeerException invalid) {
                    // Such an entry admits no peer.
                }
            }
            return peers;
        }
    }

    /** Returns a loss for each tunnel that admits fewer peers after a change. */
    public static List<AccessLoss> between(Rules before, Rules after) {
        return before.tunnels()
                .filter(tunnel -> !after.values(tunnel, "public").contains("true"))
                .map(tunnel -> of(tunnel, before, after.admitted(tunnel)))
                .filter(loss -> !loss.names.isEmpty())
                .toList();
    }

    /** Returns the tunnels that a change leads to another target, which ends their connections. */
    public static List<String> redirected(Rules before, Rules after) {
        return before.tunnels()
                .filter(tunnel -> !after.values(tunnel, "target").isEmpty()
                        && !after.values(tunnel, "target").equals(before.values(tunnel, "target")))
                .toList();
    }

    private static AccessLoss of(String tunnel, Rules before, Set<PeerId> remaining) {
        List<String> names = before.admitted(tunnel).stream()
                .filter(peer -> !remaining.contains(peer))
                .map(peer -> before.contacts.nameOf(peer).orElseGet(peer::toString))
                .sorted()
                .toList();
        return new AccessLoss(tunnel, names, remaining.isEmpty());
    }
}
