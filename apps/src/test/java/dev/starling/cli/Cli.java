package dev.starling.cli;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.cli.terminal.OutputKind;
import dev.starling.core.IpAddress;
import dev.starling.net.RealWorld;
import dev.starling.node.network.PublicServices;
import dev.starling.peer.World;
import dev.starling.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The program within this process: what a launcher would give it, and what it answers. */
public final class Cli {
    private Map<String, String> environment = Map.of();
    private InputStream in = InputStream.nullInputStream();
    private Optional<List<IpAddress>> addresses = Optional.empty();
    private Optional<PublicServices> publicServices = Optional.of(new PublicServices(true, List.of(), true));
    private boolean terminal;
    private boolean interactive;
    private Optional<World> world = Optional.empty();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private OutputStream stdout = out;
    private final LinkedBlockingQueue<StopSignal> stops = new LinkedBlockingQueue<>();
    private volatile Consumer<String> failed = any -> {};
    private volatile Runnable broken = () -> {};

    public Cli() {}

    /** One run that ended. */
    public record Result(int exitCode, String out, String err) {
        public List<String> lines() {
            return out.lines().toList();
        }
    }

    public static Result run(String... arguments) {
        return new Cli().call(arguments);
    }

    public Cli variable(String name, String value) {
        return variables(Map.of(name, value));
    }

    public Cli variables(Map<String, String> values) {
        environment = values;
        return this;
    }

    public Cli reads(String text) {
        in = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    public Cli reads(InputStream input) {
        in = input;
        return this;
    }

    /** stdout goes there, and to no {@link Result}. */
    public Cli writes(OutputStream output) {
        stdout = output;
        return this;
    }

    /** In place of the real one, for a command that opens no host. */
    public Cli in(World other) {
        world = Optional.of(other);
        return this;
    }

    /** Replaces the addresses that a command finds for this machine. */
    public Cli ownAddresses(String... values) {
        addresses = Optional.of(List.of(values).stream().map(IpAddress::parse).toList());
        return this;
    }

    /** Replaces the result of testing the public services, which no test contacts. Without one, such a test fails. */
    public Cli publicServices(Optional<PublicServices> found) {
        publicServices = found;
        return this;
    }

    /** Makes stdin a terminal on which the user types this text. */
    public Cli types(String text) {
        interactive = true;
        return reads(text);
    }

    /** stdout and stderr are seen by a person. */
    public Cli onTerminal() {
        terminal = true;
        return this;
    }

    /** Nobody reads stdout. */
    public Cli closed() {
        return closedAfter(0);
    }

    /** Whoever reads stdout goes after so many lines. */
    public Cli closedAfter(int lines) {
        stdout = new OutputStream() {
            private int left = lines;

            @Override
            public void write(int b) throws IOException {
                if (left == 0) {
                    throw new IOException("Broken pipe");
                }
                out.write(b);
                left -= b == '\n' ? 1 : 0;
            }
        };
        return this;
    }

    public Result call(String... arguments) {
        int exitCode = new CommandDispatcher(shell()).run(List.of(arguments));
        return new Result(exitCode, out(), err());
    }

    /** Runs beside the test until it ends or is stopped. */
    public Running start(String... arguments) {
        Running running = new Running(this);
        running.thread = Thread.ofPlatform().daemon().start(() -> running.result = call(arguments));
        return running;
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public byte[] outBytes() {
        return out.toByteArray();
    }

    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** A run that goes on. */
    public static final class Running {
        private static final long LIMIT_MS = 30_000;

        private final Cli cli;
        private volatile Thread thread = Thread.currentThread();
        private volatile Result result = new Result(-1, "", "");

        Running(Cli cli) {
            this.cli = cli;
        }

        /** Waits until {@code text} stands on stdout or stderr. */
        public String until(String text) {
            return until(text, Duration.ofMillis(LIMIT_MS));
        }

        /** Waits at most {@code limit} until {@code text} appears on stdout or stderr. */
        public String until(String text, Duration limit) {
            Eventually.passes(limit, () -> {
                if (!cli.out().contains(text) && !cli.err().contains(text)) {
                    throw new AssertionError("no \"" + text + "\" in\n" + cli.out() + "\n" + cli.err());
                }
            });
            return cli.out();
        }

        /** Waits for the first line on stdout. */
        public String firstLine() {
            Eventually.passes(() -> {
                if (!cli.out().contains("\n")) {
                    throw new AssertionError("no line on stdout, and on stderr:\n" + cli.err());
                }
            });
            String out = cli.out();
            return out.substring(0, out.indexOf('\n'));
        }

        /** What a peer is told of when one request of a stranger has failed by a defect. */
        public void fails(String sentence) {
            cli.failed.accept(sentence);
        }

        /** As when the peer has broken an invariant. */
        public void breaks() {
            cli.broken.run();
        }

        /** What stands on stderr by now. */
        public String notes() {
            return cli.err();
        }

        /** As Ctrl-C does. */
        public Result stop() throws InterruptedException {
            StopSignal stop = cli.stops.poll(LIMIT_MS, TimeUnit.MILLISECONDS);
            if (stop == null) {
                throw new AssertionError("the command takes no signals");
            }
            stop.with(ExitCode.SIGNAL + 2);
            return end();
        }

        /** Sends SIGTERM without waiting, and returns the receiver of further signals. */
        public StopSignal terminate() throws InterruptedException {
            StopSignal stop = cli.stops.take();
            stop.with(ExitCode.SIGNAL + 15);
            return stop;
        }

        public Result end() throws InterruptedException {
            thread.join(LIMIT_MS);
            if (thread.isAlive()) {
                throw new AssertionError("still runs:\n" + cli.out() + "\n" + cli.err());
            }
            return result;
        }
    }

    private static World withLocalDns(World real) {
        return ((RealWorld) real).nameServers(List.of(EmptyNameServer.ENDPOINT));
    }

    private Shell shell() {
        return new Shell(in, stdout, err, environment, terminal, terminal, new CommandEnvironment() {
            @Override
            public World open(Consumer<String> toTell, Runnable toEnd, TlsFiles files) {
                failed = toTell;
                broken = toEnd;
                return world.orElseGet(() -> withLocalDns(super.open(toTell, toEnd, files)));
            }

            @Override
            public PublicServices testPublicServices(
                    World real, List<String> bootstrap, URI mailbox, Duration timeout) {
                return publicServices.orElseThrow();
            }

            @Override
            public List<IpAddress> ownAddresses() {
                return addresses.orElseGet(super::ownAddresses);
            }

            @Override
            public String ownName() {
                return "";
            }

            @Override
            public OutputKind outputKind() {
                return OutputKind.STREAM;
            }

            @Override
            public boolean hangupTo(Runnable reload) {
                return false;
            }

            @Override
            public boolean isInteractive() {
                return interactive;
            }

            @Override
            public void signalsTo(StopSignal stop) {
                stops.add(stop);
            }
        });
    }
}
