package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.SrpNetworkOptions;
import dev.starling.core.Endpoint;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling subscribe}. */
@Command(
        header = "Join a group and print its messages.",
        description = {
            "Prints one line per message until Ctrl-C: the first digits of the sender's key, and the text."
                    + " Terminal control characters are escaped. A group is private: the first use of its name generates a"
                    + " secret, which the printed invitation carries. Exits with 1 if it loses a message.",
            "",
            "With --json the first line is {\"event\":\"ready\",\"natType\",\"address\",\"port\",\"invitation\"}, then each message is"
                    + " {\"event\":\"message\",\"cluster\",\"from\",\"text\",\"base64\",\"packetId\",\"hops\"}: from is the"
                    + " key of the proven sender, or null in the reference's format; text is present only if the message is"
                    + " UTF-8."
        },
        footer = {
            "  starling subscribe --cluster cursors --bootstrap 127.0.0.1:9001 127.0.0.1:9002",
            "  starling subscribe --cluster cursors --bootstrap seed.example:9001 --json | jq -r .text",
            "  STARLING_SECRET=… starling subscribe --cluster team --bootstrap /ip4/192.0.2.7/udp/9001 --count 1"
        })
public final class SubscribeCommand extends CliCommand {
    private static final Duration SLOW = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofDays(3650);

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Mixin
    private final SrpNetworkOptions network = new SrpNetworkOptions();

    @Option(
            names = "--event",
            paramLabel = "NAME",
            order = 20,
            description = "Print only messages that were published with this --event label. Default: all.")
    private @Nullable String event;

    @Range(min = 1)
    @Option(
            names = "--count",
            paramLabel = "N",
            order = 21,
            description = "Exit with code 0 after N messages. Default: no limit.")
    private @Nullable Long count;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 22,
            converter = Durations.class,
            description =
                    "Exit after this time, e.g. 30s. The exit code is 1 if --count was not reached or the peer never"
                            + " became ready. Default: no limit.")
    private @Nullable Duration timeout;

    public SubscribeCommand(Shell shell) {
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
        if (event != null && event.isEmpty()) {
            throw usage("--event is empty; give a label, or leave the option out to print all messages");
        }
    }

    @Override
    public int run(Console console) {
        group.name(this);
        network.requireBootstrap(this);
        checkValues();
        GroupOptions.Group selected = group.resolve(this, console, network.state);
        GroupKeys keys = selected.keys();

        try (HostSession session = network.openMember(shell(), console, o -> o.clusterId(keys.clusterId()))) {
            // Subscribe before the peer is ready so that no message is missed, but print only once it is ready.
            Pending<Subscription> open = session.world().pending();
            PeerGroup cluster = session.peer().joinGroup(keys);
            Consumer<Message> printer = printer(session, console, open);
            Subscription subscription = event == null ? cluster.subscribe(printer) : cluster.subscribe(event, printer);
            AtomicBoolean reachedGap = new AtomicBoolean();
            subscription.onFailure(cause -> {
                reachedGap.set(true);
                // Any peer can replay an expired message, so that does not end the command.
                if (cause.code() == PeerException.Code.BUSY) {
                    session.stop().because(lost(subscription));
                }
            });
            Duration until = timeout == null ? LONG : session.world().elapsed().plus(timeout);
            Peer.Reachability reachability = awaitReady(session, console, until);
            announce(reachability, selected.invitation(network), console);
            open.complete(subscription);
            try {
                session.stop().within(session.timeUntil(until));
                session.stop().check();
            } catch (StopSignal.Stopped stopped) {
                // A withheld message no longer counts once it has arrived.
                throw reachedGap.get() && subscription.dropped() > 0 ? lost(subscription) : stopped;
            }
            return count == null ? finish(subscription) : notEnough(count);
        }
    }

    private Peer.Reachability awaitReady(HostSession session, Console console, Duration until) {
        Duration warningTime = session.world().elapsed().plus(SLOW);
        Pending<Peer.Reachability> ready = session.peer().natDetection();
        Optional<Peer.Reachability> value =
                session.await(ready, warningTime.compareTo(until) < 0 ? warningTime : until);
        if (value.isEmpty() && warningTime.compareTo(until) < 0) {
            console.note(network.noAnswer(SLOW) + " Still trying.");
            value = session.await(ready, until);
        }
        return value.orElseThrow(() -> new CommandFailed(network.noAnswer(timeout == null ? LONG : timeout)));
    }

    private void announce(Peer.Reachability reachability, String invitation, Console console) {
        String natType = reachability.natType();
        Endpoint endpoint = reachability.endpoint();
        if (console.json()) {
            console.out().lineNow(new ReadyEvent(natType, endpoint.ip().toString(), endpoint.port(), invitation));
        } else {
            console.note("others can join with  " + invitation);
            console.note("ready at " + endpoint + " (" + natType + "); waiting for messages of " + group.cluster
                    + ", press Ctrl-C to stop");
        }
    }

    private Consumer<Message> printer(HostSession session, Console console, Pending<Subscription> open) {
        StopSignal stop = session.stop();
        long most = count == null ? Long.MAX_VALUE : count;
        return new Consumer<>() {
            private long printed;

            @Override
            public void accept(Message message) {
                // A message that throws here, and all messages after the last one, stay unread for the next run with
                // the same state folder.
                Subscription own = open.await(LONG).orElseThrow();
                try {
                    console.result(
                            () -> MessageFormatter.json(message, String.valueOf(group.cluster)),
                            () -> MessageFormatter.line(message, console.paint()));
                } catch (Output.Closed | CommandFailed e) {
                    own.close();
                    stop.because(e);
                    throw e;
                }
                printed++;
                if (printed == most) {
                    own.close();
                    stop.with(ExitCode.DONE);
                }
            }
        };
    }

    /** Prints the messages that have arrived in time. */
    private static int finish(Subscription subscription) {
        if (subscription.dropped() > 0) {
            throw lost(subscription);
        }
        int unprinted = subscription.drain(SLOW).cutOff().size();
        if (unprinted > 0) {
            throw new CommandFailed(unprinted + " messages were not printed within " + Durations.text(SLOW)
                    + " after the timeout; read the output faster, or raise --timeout");
        }
        return ExitCode.DONE;
    }

    private static CommandFailed lost(Subscription subscription) {
        return new CommandFailed(subscription.dropped()
                + " messages were not printed, because they had expired by this machine's clock, or had left the full"
                + " cache before they were read; check the clocks of the members, and read the output faster");
    }

    private int notEnough(long wanted) {
        throw new CommandFailed(String.format(
                Locale.ROOT,
                "%s came within %s; check --cluster and the secret, or wait longer with --timeout",
                wanted == 1 ? "no message" : "fewer than " + wanted + " messages",
                Durations.text(timeout == null ? LONG : timeout)));
    }

    record ReadyEvent(String natType, String address, int port, String invitation) implements JsonEvent {}
}
