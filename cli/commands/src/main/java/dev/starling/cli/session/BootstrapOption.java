package dev.starling.cli.session;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.encoding.Multiaddr;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The mixin that declares {@code --bootstrap} for libp2p peers. Each command describes what it uses them for. */
public final class BootstrapOption {
    private static final String NAME = "--bootstrap";

    private final int order;
    private final String description;

    @OptionTraits(OptionTrait.NAMES_CONTACTS)
    @Option(names = NAME, paramLabel = "MULTIADDR", converter = StreamAddressConverter.class)
    private List<Multiaddr> addresses = new ArrayList<>();

    /** @param order the option's position in the command's help */
    public BootstrapOption(int order, String description) {
        this.order = order;
        this.description = description;
    }

    /** picocli calls this after it has read the fields. */
    @Spec
    void describe(CommandSpec mixin) {
        OptionSpec declared = mixin.findOption(NAME);
        mixin.remove(declared);
        mixin.addOption(
                declared.toBuilder().order(order).description(description).build());
    }

    public List<Multiaddr> addresses() {
        return addresses;
    }

    void replace(List<Multiaddr> others) {
        addresses = others;
    }
}
