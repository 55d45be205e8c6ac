package dev.starling.cli;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.host.EchoingHost;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The workload that {@code launcher/train} runs to build the AOT caches, which hold loaded and linked classes (JEP 483,
 * JEP 514) and method profiles (JEP 515). It runs typical commands, on loopback where they need peers, and prints
 * nothing.
 */
final class Training {
    /**
     * Two invalid datagrams: a PING with an empty JSON object as its body, and one that ends after the magic number.
     */
    private static final String DATAGRAMS = "03050b11" + "01" + "0006" + "00000001" + "00000000" + "ffffffff"
            + "01499700" + "000100".repeat(9) + "00027b7d" + "000100\n03050b11\n";

    private static final String TCP = "/ip4/127.0.0.1/tcp/0";
    private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";

    private static final long SECONDS_MAX = 8;
    private static final Pattern PORT = Pattern.compile("\"port\":([0-9]+)");
    private static final Pattern RECEIVED = Pattern.compile("\"(received)\"");
    private static final Pattern MAILBOX = Pattern.compile("\"(ws://[^\"]+)\"");
    private static final Pattern TRANSIT = Pattern.compile("\"(tcp:[^\"]+)\"");
    private static final Pattern CODE = Pattern.compile("\"code\":\"([^\"]+)\"");
    private static final Pattern CID = Pattern.compile("\"cid\":\"([^\"]+)\"");
    private static final Pattern TEXT = Pattern.compile("\"(text)\"");
    private static final Pattern MULTIADDR = Pattern.compile("\"(/ip4/[^\"]+)\"");
    private static final Pattern INVITATION = Pattern.compile("--bootstrap (/ip4/\\S+)\\s");
    /** Enough data for the JIT compilers to profile the bulk transfer paths. */
    private static final String BULK = "128MiB";

    private static final String LITTLE = "4MiB";

    private static final int BULK_BYTES = 64 << 20;
    private static final int SAMPLE_BYTES = 4 << 20;
    private static final int SMALL_FILES = 1000;

    private final BlockingQueue<StopSignal> stops = new LinkedBlockingQueue<>();

    /** Already triggered, so that any signal counts as the second one and ends the process. */
    private final StopSignal alreadyStopped = new StopSignal();

    private Training() {
        alreadyStopped.with(ExitCode.FAILED);
    }

    /** Runs the workload that {@code -Dstarling.train} names. There is one for each of the launcher's AOT caches. */
    static void run() {
        Training training = new Training();
        String part = System.getProperty("starling.train", "");
        try {
            training.configuration();
            switch (part) {
                case "texts" -> {
                    training.texts();
                    training.forwardThroughUp();
                }
                case "short" -> {
                    training.ping(TCP);
                    training.ping(QUIC);
                    training.codes();
                }
                case "streams" -> training.hosts(BULK);
                case "files" -> {
                    training.torrents();
                    training.ipfs();
                }
                default -> training.others();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException noRoom) {
            // The rest of the workload stays untrained.
        }
    }

    /** Reads a configuration file, as every command does after {@code init}. */
    private void configuration() throws IOException {
        Path folder = Files.createTempDirectory("starling");
        try {
            Path file = Files.writeString(
                    folder.resolve("config.toml"), "# A comment\nbootstrap = [\"127.0.0.1:1\"]\nmdns = false\n");
            command("", "id", "--config", file.toString());
        } finally {
            remove(folder);
        }
    }

    /** Runs {@code forward --stdio} over a control socket, in a profile of its own. No command here uses the network. */
    private void forwardThroughUp() throws IOException {
        Path folder = Files.createTempDirectory("starling");
        Map<String, String> profile = Map.of(UserFolders.HOME_VARIABLE, folder.toString());
        String ticket = Ticket.of(
                        Identity.generate(new SecureRandom()).peerId(),
                        List.of(),
                        List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1")))
                .toString();
        try (EchoingHost _ = new EchoingHost(UserFolders.required(profile))) {
            Files.writeString(folder.resolve("config.toml"), "bootstrap = [\"127.0.0.1:1\"]\n");
            KeyFile.write(folder.resolve("identity.key"), Identity.generate(new SecureRandom()), KeyFormat.PEM, false);
            for (String line : List.of("contacts add desktop " + ticket, "forward desktop ssh --stdio")) {
                OutputStream out = OutputStream.nullOutputStream();
                InputStream in = new ByteArrayInputStream(new byte[1]);
                new CommandDispatcher(new Shell(in, out, out, profile, false, false, new TrainingEnvironment()))
                        .run(List.of(line.split(" ")));
            }
        } catch (PeerException noSocket) {
            // This part stays untrained.
        } finally {
            remove(folder);
        }
    }

    /** Runs the commands that have no AOT cache of their own. */
    private void others() throws InterruptedException, IOException {
        texts();
        relay();
        hosts(LITTLE);
        rooms();
        command("", "testbed", "--once", "--no-page", "--peers", "4", "--json");
        command("", "testbed", "--once", "--no-page", "--peers", "4", "--simulated", "--transport", "srp");
        command("", "simulate", "gossip", "--peers", "100");
    }

    /** Sends one line to a topic and one to a chat room. */
    private void rooms() throws InterruptedException {
        for (String kind : List.of("topic", "chat")) {
            List<Thread> threads = new ArrayList<>();
            String room = kind.equals("chat") ? "chat room --open --ephemeral" : "topic room";
            for (String address : awaitOutput(
                    background(threads, (room + " --listen /ip4/127.0.0.1/tcp/0").split(" ")), INVITATION)) {
                command("hello\n", (room + " --bootstrap " + address + " --timeout 2s").split(" "));
            }
            end(threads);
        }
    }

    private void texts() {
        command("", "--version");
        command("", "--version", "--json");
        command("", "--help");
        command("", "help");
        command("", "publish", "--help");
        command("", "inspcet");
        command("", "publish", "--clutser", "c");
        command(DATAGRAMS, "inspect", "--srp", "-");
        command("{\"type\":5,\"messageHex\":\"00\"}\n", "inspect", "--srp", "-", "--encode");
        byte[] key = KeyFormat.PEM.encode(Identity.generate(new SecureRandom()));
        command(new String(key, StandardCharsets.US_ASCII), "key", "show", "-", "--json");
    }

    /** Pings and identifies a host. */
    private void ping(String listen) throws InterruptedException, IOException {
        List<Thread> threads = new ArrayList<>();
        for (String address : awaitOutput(background(threads, "host", "--listen", listen, "--json"), MULTIADDR)) {
            command("", "ping", address, "-n", "2", "--interval", "10ms");
            Path home = Files.createTempDirectory("starling");
            try {
                // A command that knows where a profile would be also looks for the seeds of a fleet.
                OutputStream out = OutputStream.nullOutputStream();
                Map<String, String> profile = Map.of(UserFolders.HOME_VARIABLE, home.toString());
                new CommandDispatcher(new Shell(
                                InputStream.nullInputStream(),
                                out,
                                out,
                                profile,
                                false,
                                false,
                                new TrainingEnvironment()))
                        .run(List.of("ping", address, "-n", "1", "--json"));
            } finally {
                remove(home);
            }
            command("", "identify", address);
        }
        end(threads);
    }

    /** Runs two seeds, a subscriber and a publisher. They stay untrained if loopback is unavailable. */
    private void relay() throws InterruptedException, IOException {
        List<Thread> threads = new ArrayList<>();
        List<String> ports = new ArrayList<>(
                awaitOutput(background(threads, "seed", "--ephemeral", "--listen", "127.0.0.1:0", "--json"), PORT));
        ports.addAll(
                awaitOutput(background(threads, "seed", "--ephemeral", "--listen", "127.0.0.1:0", "--json"), PORT));
        if (!ports.isEmpty()) {
            String seeds = "127.0.0.1:" + String.join(",127.0.0.1:", ports);
            Path secret = Files.writeString(Files.createTempFile("starling", null), "secret");
            String[] group = {"--cluster=c", "--secret-file=" + secret, "--bootstrap", seeds, "--timeout", "5s"};
            background(threads, group, "subscribe", "--count", "1");
            command(
                    "",
                    Stream.concat(Stream.of("publish", "--json", "hello"), Arrays.stream(group))
                            .toArray(String[]::new));
            Files.delete(secret);
        }
        end(threads);
    }

    /** Runs a libp2p host and each command that connects to one. */
    private void hosts(String bulk) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        String tcp = "/ip4/127.0.0.1/tcp/0";
        List<String> addresses = awaitOutput(
                background(threads, "host", "--listen", tcp, "--listen", tcp + "/ws", "--echo", "--perf", "--json"),
                MULTIADDR);
        for (String address : addresses) {
            command("", "ping", address, "-n", "1");
            command("", "ping", address, "-n", "1", "--security", "tls", "--json");
            command("", "identify", address);
            command("hello", "call", address, "/echo/1.0.0");
        }
        for (String security : addresses.isEmpty() ? List.<String>of() : List.of("noise", "tls")) {
            command("", "perf", addresses.getFirst(), "--upload", bulk, "--download", bulk, "--security", security);
        }
        if (!addresses.isEmpty()) {
            tunnel(threads, addresses.getFirst().replaceFirst("/p2p/.*", ""));
        }
        // The default listeners include QUIC.
        for (String address : awaitOutput(background(threads, "host", "--perf", "--json"), MULTIADDR)) {
            if (address.contains("/quic")) {
                command("", "perf", address, "--upload", bulk, "--download", bulk);
            }
        }
        end(threads);
    }

    /** Opens one connection through a tunnel. The target ends it when the input ends. */
    private void tunnel(List<Thread> threads, String target) throws InterruptedException {
        for (String address :
                awaitOutput(background(threads, "expose", target, "--name", "a", "--public", "--json"), MULTIADDR)) {
            command("", "forward", address, "a", "--stdio");
        }
    }

    /**
     * Runs {@code send} and {@code get}. The file goes through a relay, so that neither side listens beyond loopback.
     */
    private void codes() throws InterruptedException, IOException {
        Path folder = Files.createTempDirectory("starling");
        Path sample = folder.resolve("letter");
        Path got = folder.resolve("got");
        List<Thread> threads = new ArrayList<>();
        try {
            Files.write(sample, new byte[SAMPLE_BYTES]);
            // Loads the classes that listening needs.
            new TrainingEnvironment().ownAddresses();
            awaitOutput(background(threads, "host", "--listen", "/ip4/127.0.0.1/tcp/0", "--json"), MULTIADDR);
            ByteArrayOutputStream seed = background(
                    threads,
                    "seed",
                    "--ephemeral",
                    "--listen",
                    "127.0.0.1:0",
                    "--mailbox",
                    "0",
                    "--transit",
                    "0",
                    "--json");
            for (String mailbox : awaitOutput(seed, MAILBOX)) {
                String relay = awaitOutput(seed, TRANSIT).getFirst();
                String[] own = {"--relay-url", mailbox, "--transit-helper", relay, "--no-listen", "--json"};
                for (String code : awaitOutput(background(threads, own, "send", "--text", "hello"), CODE)) {
                    awaitOutput(background(threads, own, "get", code), TEXT);
                }
                for (String code : awaitOutput(background(threads, own, "send", sample.toString()), CODE)) {
                    awaitOutput(background(threads, own, "get", code, "--output", got + "/"), RECEIVED);
                }
            }
        } finally {
            end(threads);
            remove(folder);
        }
    }

    /** Seeds and downloads a torrent. */
    private void torrents() throws InterruptedException, IOException {
        Path folder = Files.createTempDirectory("starling");
        Path film = folder.resolve("film");
        Path torrent = folder.resolve("film.torrent");
        Path got = folder.resolve("got");
        List<Thread> threads = new ArrayList<>();
        try {
            Files.write(film, new byte[BULK_BYTES]);
            command("", "torrent", "create", film.toString(), "--output", torrent.toString());
            String[] own = {torrent.toString(), "--host", "127.0.0.1", "--port", "0", "--no-dht", "--json"};
            for (String port :
                    awaitOutput(background(threads, own, "torrent", "seed", "--files", film.toString()), PORT)) {
                String peer = "127.0.0.1:" + port;
                awaitOutput(
                        background(threads, own, "torrent", "get", "--output", got.toString(), "--peer", peer),
                        RECEIVED);
            }
        } finally {
            end(threads);
            remove(folder);
        }
    }

    /** Adds and downloads a folder with a large file and many small ones. */
    private void ipfs() throws InterruptedException, IOException {
        Path folder = Files.createTempDirectory("starling");
        List<Thread> threads = new ArrayList<>();
        try {
            Path site = Files.createDirectory(folder.resolve("site"));
            byte[] film = new byte[BULK_BYTES];
            // Equal blocks would be transferred only once.
            new Random(1).nextBytes(film);
            Files.write(site.resolve("film"), film);
            for (int page = 0; page < SMALL_FILES; page++) {
                Files.writeString(site.resolve("page" + page), "page " + page);
            }
            ByteArrayOutputStream added = background(
                    threads, "ipfs", "add", site.toString(), "--no-dht", "--listen", "/ip4/127.0.0.1/tcp/0", "--json");
            for (String address : awaitOutput(added, MULTIADDR)) {
                String cid = awaitOutput(added, CID).getFirst();
                command(
                        "",
                        "ipfs",
                        "get",
                        cid,
                        "--output",
                        folder.resolve("got").toString(),
                        "--peer",
                        address);
                command("", "ipfs", "ls", cid, "--peer", address);
                command("", "ipfs", "cat", cid + "/film", "--length", LITTLE, "--peer", address);
                String[] source = {
                    "--peer", address, "--state", folder.resolve("state").toString()
                };
                for (String port :
                        awaitOutput(background(threads, source, "ipfs", "gateway", "--port", "0", "--json"), PORT)) {
                    // The second time, the gateway reads the blocks from its store.
                    for (int time = 0; time < 2; time++) {
                        command("", "ipfs", "cat", cid + "/page0", "--gateway", "http://127.0.0.1:" + port);
                    }
                }
            }
        } finally {
            end(threads);
            remove(folder);
        }
    }

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path one : all.toList().reversed()) {
                Files.deleteIfExists(one);
            }
        }
    }

    private ByteArrayOutputStream background(List<Thread> threads, String[] last, String... first) {
        return background(
                threads,
                Stream.concat(Arrays.stream(first), Arrays.stream(last)).toArray(String[]::new));
    }

    private ByteArrayOutputStream background(List<Thread> threads, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        threads.add(Thread.ofPlatform()
                .daemon()
                .start(() -> new CommandDispatcher(shell("", out)).run(List.of(arguments))));
        return out;
    }

    private void end(List<Thread> threads) throws InterruptedException {
        for (StopSignal stop = stops.poll(); stop != null; stop = stops.poll()) {
            stop.with(ExitCode.DONE);
        }
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(SECONDS_MAX));
        }
    }

    /** Waits until a background command's output matches, and returns the matches, or an empty list after a timeout. */
    private static List<String> awaitOutput(ByteArrayOutputStream out, Pattern where) throws InterruptedException {
        for (long i = 0; i < SECONDS_MAX * 100; i++) {
            List<String> found = where.matcher(out.toString(StandardCharsets.UTF_8))
                    .results()
                    .map(result -> result.group(1))
                    .toList();
            if (!found.isEmpty()) {
                return found;
            }
            Thread.sleep(10);
        }
        return List.of();
    }

    private void command(String input, String... arguments) {
        new CommandDispatcher(shell(input, OutputStream.nullOutputStream())).run(List.of(arguments));
    }

    private Shell shell(String input, OutputStream out) {
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        return new Shell(in, out, out, Map.of(), false, false, new TrainingEnvironment());
    }

    /** Collects the commands' stop signals so that training can end them, and keeps them off the terminal. */
    private final class TrainingEnvironment extends CommandEnvironment {
        @Override
        public boolean isInteractive() {
            return false;
        }

        @Override
        public String ownName() {
            return "";
        }

        @Override
        public void signalsTo(StopSignal stop) {
            super.signalsTo(alreadyStopped);
            stops.add(stop);
        }
    }
}
