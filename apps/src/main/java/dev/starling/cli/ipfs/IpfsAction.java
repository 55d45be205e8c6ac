package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Shell;
import java.util.Map;
import java.util.OptionalInt;

/** An action of {@code starling ipfs}, whose help states the defaults that differ from those of other commands. */
public abstract class IpfsAction extends CliCommand {
    /** The same limit as for the actions of other commands. */
    private static final int HELP_LINES_MAX = 41;

    private static final String SECURITY = "Encryption protocols to offer, preferred first. Default: tls,noise.";
    private static final Map<String, String> SERVING = Map.of("--security", SECURITY);
    private static final Map<String, String> FETCHING = Map.of(
            "--security",
            SECURITY,
            "--state",
            "Folder that stores this peer's identity, known peers and block cache. Default: none; the identity is new in each run.",
            "--listen",
            "Address to listen on; may be repeated. Default: a free port if a DHT or a relay is used.",
            "--timeout",
            "Time to wait for a connection or the next block, e.g. 30s. Default: 1m with a DHT, router or gateway; otherwise 10s.");

    private final boolean fetches;

    IpfsAction(Shell shell, boolean fetches) {
        super(shell);
        this.fetches = fetches;
    }

    @Override
    public final Map<String, String> optionDescriptions() {
        return fetches ? FETCHING : SERVING;
    }

    @Override
    public final OptionalInt helpLinesMax() {
        return OptionalInt.of(HELP_LINES_MAX);
    }
}
