package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Shell;
import java.util.Map;
import java.util.OptionalInt;

/** An action of {@code starling ipfs}, whose help states the defaults that differ from those of other commands. */
public abstract class IpfsAction extends CliCommand {
    /** The same limit as for the actions of other commands. */
    private static final int HELP_LINES_MAX = 41;

    private static final String SECURITY =
            "Encryption protocols to offer to peers, comma-separated, preferred first. Default: tls,noise.";
    private static final Map<String, String> SERVING = Map.of("--security", SECURITY);
    private static final Map<String, String> FETCHING = Map.of(
            "--security",
            SECURITY,
            "--state",
            "Folder that keeps this peer's private key, known peers and downloaded blocks between runs. Without it, each run uses a temporary key.",
            "--listen",
            "Address to listen on for other peers; may be repeated. Default: a free port if a DHT or a relay is used; otherwise the peer does not listen.",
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
