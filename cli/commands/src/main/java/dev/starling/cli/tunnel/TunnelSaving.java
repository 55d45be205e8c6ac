package dev.starling.cli.tunnel;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.session.ProfileEdit;
import dev.starling.encoding.PeerId;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import java.util.List;

/** Stores a tunnel in the configuration file for the option {@code --save}. {@link DeclaredTunnels} reads these tables. */
final class TunnelSaving {
    private TunnelSaving() {}

    /** Stores an {@code [expose.NAME]} table, which replaces one with the same name. */
    static void save(CliCommand command, Console console, TunnelDeclaration tunnel) {
        requireOnly(command, "--name", "--allow", "--public", "--add");
        ProfileEdit.saveTunnel(command, console, List.of("expose", tunnel.name()), file -> {
            file.set(List.of("expose", tunnel.name(), "target"), TunnelDeclaration.text(tunnel.target()));
            file.set(
                    List.of("expose", tunnel.name(), tunnel.everyone() ? "public" : "allow"),
                    tunnel.everyone() ? true : tunnel.allowed());
            file.remove(List.of("expose", tunnel.name(), tunnel.everyone() ? "allow" : "public"));
        });
    }

    /** Stores a {@code [forward.PEER-NAME]} table, which replaces one with the same name. */
    static void save(CliCommand command, Console console, String peer, Route route) {
        requireOnly(command, "--local");
        String table = (Contacts.isName(peer)
                        ? Contacts.checkedName(peer)
                        : route.peer().address().peerId().map(PeerId::toString).orElse(peer))
                + "-" + route.name();
        ProfileEdit.saveTunnel(command, console, List.of("forward", table), file -> {
            file.set(List.of("forward", table, "peer"), peer);
            file.set(List.of("forward", table, "name"), route.name());
            file.set(
                    List.of("forward", table, "local"),
                    TunnelDeclaration.text(route.local().orElseThrow()));
        });
    }

    private static void requireOnly(CliCommand command, String... stored) {
        for (String option : command.given()) {
            if (!List.of(stored).contains(option)
                    && !List.of("--save", "--json", "--config", "--color").contains(option)
                    && !command.configuration().provides(option)) {
                throw command.usage(
                        "--save cannot store " + option
                                + " for one tunnel; leave it out, or set it for all tunnels in the table [up] with 'starling config'");
            }
        }
    }
}
