package dev.starling.cli.space;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Range;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options with which {@code seed} and {@code up} keep the spaces of others. */
public final class KeeperOptions {
    private static final long DEFAULT_LIMIT_BYTES = 1L << 30;

    @OptionTraits({OptionTrait.GRANTS_ACCESS, OptionTrait.NAMES_CONTACTS})
    @Option(
            names = "--keep-allow",
            paramLabel = "PEER",
            order = 28,
            split = ",",
            description =
                    "Store and serve, without a key, the spaces that this contact or peer id brings; * is each contact, and fleet:all your fleet. May be repeated. Default: none.")
    private List<String> allowed = new ArrayList<>();

    @OptionTraits({})
    @Range(min = 1)
    @Option(
            names = "--keep-limit",
            paramLabel = "SIZE",
            order = 28,
            converter = ByteSize.class,
            description = "The quota of each space that is brought from now on. Default: 1GiB.")
    private long limitBytes = DEFAULT_LIMIT_BYTES;

    public KeeperOptions() {}

    public void check(CliCommand command) {
        for (String entry : allowed) {
            try {
                var _ = TunnelDeclaration.rule(List.of(entry), Contacts.NONE);
            } catch (PeerException | IllegalArgumentException invalid) {
                throw command.usage(
                        "--keep-allow takes a contact's name, a peer id, * or fleet:all, not \"" + entry + "\"");
            }
        }
    }

    public List<String> allowed() {
        return allowed;
    }

    public long limitBytes() {
        return limitBytes;
    }
}
