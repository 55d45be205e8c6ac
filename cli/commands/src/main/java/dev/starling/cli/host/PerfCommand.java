package dev.starling.cli.host;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.PeerLookupOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.Perf;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Connection;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling perf}. */
@Command(
        header = "Measure the throughput to a libp2p host.",
        description = {
            "Uploads and downloads over one stream of a host that serves " + Perf.PROTOCOL
                    + ", such as 'starling host --perf': the upload first, then, once the other side has all of it, the"
                    + " download. Before each run a stream that uploads nothing and asks for one byte is timed.",
            "",
            "With --json each run is {\"event\":\"perf\",\"run\",\"uploadBytes\",\"downloadBytes\",\"uploadSeconds\","
                    + "\"downloadSeconds\",\"uploadBytesPerSecond\",\"downloadBytesPerSecond\",\"timeToFirstByteMs\","
                    + "\"connectMs\",\"security\",\"muxer\"}."
        },
        footer = {
            "  starling perf /ip4/127.0.0.1/tcp/4001 --upload 1GiB",
            "  starling perf /ip4/127.0.0.1/tcp/4001 --upload 0 --download 100MiB --runs 5 --security noise --json"
        })
public final class PerfCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "PEER",
            converter = NamedPeer.Converter.class,
            description =
                    "The host to measure against: its multiaddr, a name from 'starling contacts', a ticket from 'starling id', or its peer id (which needs --bootstrap).")
    private @Nullable NamedPeer address;

    @Option(
            names = "--upload",
            paramLabel = "BYTES",
            order = 10,
            converter = ByteSize.class,
            description = "Number of bytes to send, e.g. 64KiB, 100MB or 1GiB. Default: 100MiB.")
    private Long upload = 100L << 20;

    @Option(
            names = "--download",
            paramLabel = "BYTES",
            order = 11,
            converter = ByteSize.class,
            description = "Number of bytes to receive, e.g. 64KiB, 100MB or 1GiB. Default: 100MiB.")
    private Long download = 100L << 20;

    @Range(min = 1)
    @Option(
            names = "--runs",
            paramLabel = "N",
            order = 12,
            description = "Number of measurements, all over one connection. Default: 1.")
    private int runs = 1;

    @Mixin
    private final PeerLookupOptions meeting = new PeerLookupOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk().as(IdentityUse.CLIENT);

    public PerfCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        Multiaddr to = meeting.required(address, this);
        Progress progress = new Progress(shell(), true);
        try (HostSession session = meeting.open(shell(), console, settings, to)) {
            HostSession.TimedConnection reached = session.connect(to, settings);
            Connection connection = PeerLookupOptions.preferUnlimited(session, console, reached.connection());
            for (int run = 1; run <= runs; run++) {
                Measured measured = measure(session, connection, progress);
                print(run, measured, reached, console);
            }
            return ExitCode.DONE;
        }
    }

    /**
     * The result of one run.
     *
     * @param firstByte the time to the first byte, measured on a separate stream that uploads nothing and requests one
     *     byte
     */
    private record Measured(Duration firstByte, Perf.Result result) {}

    private Measured measure(HostSession session, Connection connection, Progress progress) {
        int of = mib(upload + download);
        LongConsumer moved = bytes -> progress.at("MiB moved", mib(bytes), of);
        return session.await("perf", () -> {
            Duration firstByte = Perf.run(session.world(), connection, 0, 1, settings.timeout(), bytes -> {})
                    .firstByte();
            return new Measured(
                    firstByte,
                    Perf.run(
                            session.world(),
                            connection,
                            upload,
                            download,
                            settings.explicitTimeout().orElse(Duration.ZERO),
                            moved));
        });
    }

    private static int mib(long bytes) {
        return (int) Math.min(Integer.MAX_VALUE, bytes >> 20);
    }

    private static void print(int run, Measured measured, HostSession.TimedConnection reached, Console console) {
        Connection connection = reached.connection();
        Perf.Result result = measured.result();
        double up = perSecond(result.uploadBytes(), result.upload());
        double down = perSecond(result.downloadBytes(), result.download());
        console.result(
                () -> new PerfEvent(
                        run,
                        result.uploadBytes(),
                        result.downloadBytes(),
                        seconds(result.upload()),
                        seconds(result.download()),
                        up,
                        down,
                        ms(measured.firstByte()),
                        ms(reached.took()),
                        connection.security(),
                        connection.muxer()),
                () -> moved("up", result.uploadBytes(), up)
                        + moved("down", result.downloadBytes(), down)
                        + String.format(
                                Locale.ROOT,
                                "first byte after %.1f ms (%s, %s)",
                                ms(measured.firstByte()),
                                connection.security(),
                                connection.muxer()));
    }

    private static String moved(String direction, long bytes, double perSecond) {
        return bytes == 0
                ? ""
                : String.format(
                        Locale.ROOT, "%s %s at %s/s, ", direction, SizeText.of((double) bytes), SizeText.of(perSecond));
    }

    private static double seconds(Duration time) {
        return time.toNanos() / (double) SECOND;
    }

    private static double ms(Duration time) {
        return time.toNanos() / (double) MS;
    }

    private static double perSecond(long bytes, Duration time) {
        return bytes == 0 || time.isZero() ? Double.NaN : (double) bytes / seconds(time);
    }

    record PerfEvent(
            int run,
            long uploadBytes,
            long downloadBytes,
            double uploadSeconds,
            double downloadSeconds,
            double uploadBytesPerSecond,
            double downloadBytesPerSecond,
            double timeToFirstByteMs,
            double connectMs,
            String security,
            String muxer)
            implements JsonEvent {}
}
