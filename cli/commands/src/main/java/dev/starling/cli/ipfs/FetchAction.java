package dev.starling.cli.ipfs;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.ipfs.IpfsPath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** An action of {@code starling ipfs} that fetches the content that its argument names, and then exits. */
public abstract class FetchAction extends IpfsAction {
    @Parameters(
            arity = "0..1",
            paramLabel = "CONTENT",
            converter = ContentPath.class,
            description =
                    "The content to fetch: CID[/PATH], /ipfs/CID, /ipns/NAME, /ipns/DOMAIN, ipfs://CID, or a gateway URL.")
    private @Nullable IpfsPath content;

    @Mixin
    private final FetchOptions fetch = new FetchOptions();

    FetchAction(Shell shell) {
        super(shell, /* fetches= */ true);
    }

    /** The argument is checked here, because picocli would report only that it is missing and hide other errors. */
    final IpfsPath content() {
        if (content == null) {
            throw usage("missing argument CONTENT: specify a CID such as bafybei…, or a path or link with one");
        }
        return content;
    }

    @Override
    public void checkValues() {
        fetch.checkValues(this);
    }

    final void checkFetchOptions() {
        fetch.check(this);
    }

    /** Opens the host. {@link #checkFetchOptions} must have been called. */
    final IpfsSession openSession(Console console) {
        return IpfsSession.forFetching(this, console, fetch, /* lasting= */ false);
    }
}
