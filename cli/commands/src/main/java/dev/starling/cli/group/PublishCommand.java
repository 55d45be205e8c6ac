package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.SrpNetworkOptions;
import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.PeerException;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling publish}. */
@Command(
        header = "Publish a message to a group.",
        description = {
            "Exits with 0 once another peer (or as many as --wait requires) has confirmed that it holds the whole message,"
                    + " and with 1 if that does not happen in time. A message may have at most 1 MiB. A group is private:"
                    + " the first use of its name generates a secret, which the printed invitation carries.",
            "",
            "A confirmation does not mean that the message was read, because seeds forward messages that they cannot decrypt."
                    + " If the result reports no member, either none has joined yet, or the group's name or secret differs.",
            "",
            "With --json prints {\"event\":\"published\",\"packetId\",\"bytes\",\"holders\",\"members\"}: how many"
                    + " peers hold the message, and how many members of the group are known."
        },
        footer = {
            "  starling publish --cluster cursors --bootstrap 127.0.0.1:9001 hello",
            "  date | starling publish --cluster cursors --bootstrap 127.0.0.1:9001 127.0.0.1:9002 -",
            "  starling publish --cluster team --secret-file key.txt --bootstrap seed.example:9001 --file map.png"
        })
public final class PublishCommand extends CliCommand {
    private static final int BYTES_MAX = 1 << 20;
    /** The time to wait for group members, which are introduced shortly after the first contact with the network. */
    private static final Duration MEMBERS_WAIT = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Mixin
    private final SrpNetworkOptions network = new SrpNetworkOptions();

    @Parameters(arity = "0..1", paramLabel = "TEXT|-", description = "The message as text, or - to read it from stdin.")
    private @Nullable String text;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            order = 20,
            description = "Publish the content of FILE as the message.")
    private @Nullable Path file;

    @Option(
            names = "--event",
            paramLabel = "NAME",
            order = 21,
            description = "Label for the message, by which 'starling subscribe --event' can filter. Default: message.")
    private String event = "message";

    @Range(min = 1)
    @Option(
            names = "--wait",
            paramLabel = "N",
            order = 22,
            description = "Number of other peers that must confirm that they hold the message. Default: 1.")
    private int holders = 1;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 23,
            converter = Durations.class,
            description = "Time to wait for the confirmations, e.g. 500ms, 30s or 2m. Default: 15s.")
    private Duration timeout = Duration.ofSeconds(15);

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            order = 24,
            converter = Durations.class,
            description =
                    "How long peers keep the message for members that are offline, e.g. 30m. It must be less than 6h, or more than 12h and at most 168h. Default: 12h on group members, 6h on other peers.")
    private @Nullable Duration ttl;

    public PublishCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Optional<String> adviceForExtraArgument() {
        return group.adviceForExtraArgument();
    }

    @Override
    public void checkValues() {
        network.check(this);
        group.check(this);
        if (event.isEmpty()) {
            throw usage("--event is empty; give a label, or leave the option out to use the label \"message\"");
        }
        options();
    }

    @Override
    public int run(Console console) {
        group.name(this);
        if (text == null && file == null && !configuration().provides("--bootstrap")) {
            text = network.lastAddressMeantAsText();
        }
        network.requireBootstrap(this);
        checkValues();
        PublishOptions options = options();
        byte[] message = message();
        GroupOptions.Group selected = group.resolve(this, console, network.state);
        GroupKeys keys = selected.keys();
        if (selected.admission().source() == Admission.Source.NEW) {
            console.note("this is a new private group; others can join with  " + selected.invitation(network));
        }

        // A publisher reads nothing, so it does not fetch the group's history.
        UnaryOperator<SrpConfig> withoutHistory = srp -> srp.repair(srp.repair().none());
        try (HostSession session = network.openMember(
                shell(), console, o -> o.clusterId(keys.clusterId()).srp(withoutHistory))) {
            publish(session, console, keys, options, message);
            return ExitCode.DONE;
        }
    }

    private PublishOptions options() {
        PublishOptions options = PublishOptions.DEFAULT.event(event).confirm(true);
        if (ttl == null) {
            return options;
        }
        boolean usual = ttl.toHours() >= 6 && ttl.compareTo(Duration.ofHours(12)) <= 0;
        if (usual || ttl.toMillis() < 1 || ttl.compareTo(Duration.ofDays(7)) > 0) {
            throw usage("--ttl must be less than 6h, or more than 12h up to 168h, not "
                    + (ttl.equals(Duration.ofHours(ttl.toHours())) ? ttl.toHours() + "h" : Durations.text(ttl))
                    + "; without it members keep a message for 12h");
        }
        return options.ttl(ttl);
    }

    private void publish(HostSession session, Console console, GroupKeys keys, PublishOptions options, byte[] message) {
        Duration until = session.world().elapsed().plus(timeout);
        var cluster = session.peer().joinGroup(keys);
        if (session.await(session.peer().natDetection(), until).isEmpty()) {
            throw new CommandFailed(network.noAnswer(timeout));
        }
        Publication publication = cluster.publish(options, message);
        Bytes packetId = session.await(publication.stored(), until)
                .orElseThrow(() -> new CommandFailed("the message was not stored within " + Durations.text(timeout)
                        + "; try a longer --timeout, and check the disk if you use --state"));
        if (!awaitHolders(session, publication, until)) {
            throw new CommandFailed(notHeld(publication.holders(), packetId));
        }
        int held = publication.holders();
        int members = members(session, publication, until);
        console.result(
                () -> new PublishedEvent(packetId.hex(), message.length, held, members),
                () -> String.format(
                        Locale.ROOT,
                        "published %s (%d bytes), held by %d other %s%s",
                        packetId.hex(),
                        message.length,
                        held,
                        held == 1 ? "peer" : "peers",
                        members == 0 ? "; no member of " + group.cluster + " seen yet" : ""));
    }

    /** Returns false if the time is over, or if the message has expired without a holder. */
    private boolean awaitHolders(HostSession session, Publication publication, Duration until) {
        try {
            return session.await("holders", () -> publication.awaitHolders(holders, session.timeUntil(until)));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.UNREACHABLE) {
                throw e;
            }
            return false;
        }
    }

    private static int members(HostSession session, Publication publication, Duration until) {
        Duration wait = session.world().elapsed().plus(MEMBERS_WAIT);
        Duration deadline = wait.compareTo(until) < 0 ? wait : until;
        while (publication.members() == 0 && session.timeUntil(deadline).isPositive()) {
            session.stop().within(POLL_INTERVAL);
            session.stop().check();
        }
        return publication.members();
    }

    private String notHeld(int held, Bytes packetId) {
        String advice = network.state == null
                ? "This machine keeps no copy, but a peer with a full disk may still deliver it. Try a longer --timeout,"
                        + " or store it with --state DIR."
                : "The message is stored in " + network.state
                        + " and will be sent when a peer runs with that state folder.";
        return String.format(
                Locale.ROOT,
                "within %s %d of %d other peers confirmed that they hold message %s. %s",
                Durations.text(timeout),
                held,
                holders,
                packetId.hex(),
                advice);
    }

    private byte[] message() {
        if (text != null && file != null) {
            throw usage("TEXT and --file exclude each other: give only one of them");
        }
        byte[] message;
        try {
            if (file != null) {
                try (InputStream in = Files.newInputStream(file)) {
                    message = in.readNBytes(BYTES_MAX + 1);
                }
            } else if (text == null) {
                throw usage("missing message: give TEXT, - for stdin, or --file FILE");
            } else {
                message = text.equals("-")
                        ? shell().in().readNBytes(BYTES_MAX + 1)
                        : Bytes.utf8(text).backingArray();
            }
        } catch (IOException e) {
            throw new CommandFailed("cannot read " + (file == null ? "stdin" : file) + ": " + FileProblems.text(e));
        }
        if (message.length > BYTES_MAX) {
            throw usage("a message may have at most " + BYTES_MAX + " bytes (1 MiB); publish it in parts");
        }
        return message;
    }

    record PublishedEvent(String packetId, int bytes, int holders, int members) implements JsonEvent {}
}
