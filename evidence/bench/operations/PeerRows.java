import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.http.HttpLimits;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpServer;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.libp2p.Validator;
import dev.starling.net.files.FolderContents;
import dev.starling.net.files.IpfsFiles;
import dev.starling.net.torrent.TorrentClient;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Stream;
import dev.starling.resumable.ResumableStreams;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.sockets.PeerServerSocketFactory;
import dev.starling.sockets.PeerSocketFactory;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.StreamTransfer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The rows of streams, the DHT, groups, IPFS, transfers and torrents. */
final class PeerRows extends Operations {
    private static final String PROTOCOL = "/bench/1.0.0";
    private static final Map<Integer, Path> FOLDERS = new HashMap<>();

    static void declare() {
        streams();
        dht();
        groups();
        ipfs();
        files();
    }

    private static void streams() {
        row("stream-resumable", "n MiB through a resumable stream", 4, n -> {
            Peer server = peer();
            ResumableStreams.on(server).handle(PROTOCOL, WAIT, stream -> discard(stream.input(), stream.output(), n));
            Peer client = clientOf(server);
            Stream stream = ResumableStreams.on(client).open(client.connections().getFirst(), PROTOCOL, WAIT);
            return () -> upload(stream.input(), stream.output(), n);
        }, "a stream", PeerRows::plainStream);
        row("stream-socket", "n MiB through a java.net.Socket", 4, n -> {
            Peer server = peer();
            ServerSocket listener = PeerServerSocketFactory.of(server, PROTOCOL, _ -> true).createServerSocket(80);
            Thread.ofVirtual().start(() -> {
                try (Socket socket = listener.accept()) {
                    discard(socket.getInputStream(), socket.getOutputStream(), n);
                } catch (IOException closed) {
                    // The client notices it.
                }
            });
            Socket socket = PeerSocketFactory.of(clientOf(server), server.peerId(), PROTOCOL).createSocket("localhost", 80);
            return () -> upload(socket.getInputStream(), socket.getOutputStream(), n);
        }, "a stream", PeerRows::plainStream);
        row("stream-http", "an HTTP request and its response, with n MiB in all", 4, n -> {
            Peer server = peer();
            HttpLimits limits = HttpLimits.DEFAULT.bodyBytesMax(1L << 30);
            PeerHttpServer.start(server, _ -> true, limits).route("/", exchange -> exchange.respond(200, exchange.body().readAllBytes()));
            PeerHttpClient client = PeerHttpClient.on(clientOf(server), limits);
            PeerHttpRequest request = PeerHttpRequest.to(server.peerId(), "/").method("POST").body(new byte[n << 19]);
            return () -> require(client.send(request).bytes().length == n << 19);
        }, "a stream", PeerRows::plainStream);
        row("status", "status, connections and addresses, 100 times with n connections", 10, n -> {
            Peer hub = hub(n);
            return times(100, _ -> sink = List.of(hub.status(), hub.connections(), hub.addresses()));
        }, "100 RPCs", _ -> calls(100));
    }

    private static void dht() {
        row("dht-values", "putValue and getValue of n keys, with five servers", 20, n -> {
            List<Dht> nodes = dhtNodes();
            return times(n, i -> {
                nodes.getFirst().putValue(Bytes.utf8("/bench/" + i), Bytes.wrap(bytes(100))).await(WAIT);
                sink = nodes.getLast().getValue(Bytes.utf8("/bench/" + i)).await(WAIT);
            });
        }, "12 n RPCs", n -> calls(12 * n));
        row("dht-providers", "startProviding and findProviders of n keys, with five servers", 20, n -> {
            List<Dht> nodes = dhtNodes();
            return times(n, _ -> {
                Multihash key = Multihash.sha2_256(Bytes.wrap(bytes(8)));
                nodes.getFirst().startProviding(key).await(WAIT);
                sink = nodes.getLast().findProviders(key).await(WAIT);
            });
        }, "12 n RPCs", n -> calls(12 * n));
    }

    private static void groups() {
        row("group-history", "a late subscription reads n cached messages", 50, n -> {
            List<PeerGroup> group = group();
            repeat(n - 1, _ -> group.getFirst().publish(bytes(100)));
            require(group.getFirst().publish(bytes(100)).awaitHolders(1, WAIT));
            return () -> {
                Semaphore read = new Semaphore(0);
                group.getLast().subscribe(_ -> read.release());
                require(read.tryAcquire(n, WAIT.toSeconds(), TimeUnit.SECONDS));
            };
        }, "live messages", n -> {
            List<PeerGroup> group = group();
            Semaphore read = new Semaphore(0);
            group.getLast().subscribe(_ -> read.release());
            return () -> {
                repeat(n, _ -> group.getFirst().publish(bytes(100)));
                require(read.tryAcquire(n, WAIT.toSeconds(), TimeUnit.SECONDS));
            };
        });
        row("group-query", "n queries, each until its response", 3, n -> {
            List<PeerGroup> group = group();
            group.getLast().onQuery(_ -> Optional.of(new byte[100]));
            return times(n, i -> {
                Semaphore answered = new Semaphore(0);
                try (var _ = group.getFirst().query("{\"n\":" + i + "}", _ -> answered.release())) {
                    require(answered.tryAcquire(WAIT.toSeconds(), TimeUnit.SECONDS));
                }
            });
        }, "n RPCs", PeerRows::calls);
    }

    private static void ipfs() {
        row("ipfs-add", "a folder of n files of 1 kB", 500, n -> {
            Ipfs ipfs = newIpfs();
            Path folder = smallFiles(n);
            return () -> ipfs.add(IpfsFiles.source(folder));
        }, "read and hash", PeerRows::hashFiles);
        row("ipfs-versions", "add and remove of n folders that share ten files", 200, n -> {
            Ipfs ipfs = newIpfs();
            Map<String, Source> files = sources(10);
            return () -> {
                List<Cid> roots = new ArrayList<>();
                repeat(n, _ -> {
                    files.put("changed", Source.file(bytes(1_000)));
                    roots.add(ipfs.add(Source.directory(files)));
                });
                roots.forEach(ipfs::remove);
            };
        }, "SHA-256", n -> hashes(11 * n));
        row("ipfs-cat", "stat and copyRange of each file by its path in a folder of n", 300, n -> {
            Ipfs ipfs = newIpfs();
            IpfsPath root = IpfsPath.of(ipfs.add(Source.directory(sources(n))));
            return times(n, i -> ipfs.copyRange(root.resolve("f" + i), 0, ipfs.stat(root.resolve("f" + i)).bytes(), OutputStream.nullOutputStream()));
        }, "read and hash", PeerRows::hashFiles);
        row("ipfs-ls", "list and links of a folder of n files", 2_000, n -> {
            Ipfs ipfs = newIpfs();
            IpfsPath root = IpfsPath.of(ipfs.add(Source.directory(sources(n))));
            return () -> require(ipfs.list(root).size() == ipfs.links(root).size());
        }, "SHA-256", PeerRows::hashes);
        row("ipfs-car", "exportCar, importCar and pin of a folder of n files", 1_000, n -> {
            Ipfs ipfs = newIpfs();
            Ipfs other = newIpfs();
            IpfsPath root = IpfsPath.of(ipfs.add(Source.directory(sources(n))));
            return () -> {
                ByteArrayOutputStream car = new ByteArrayOutputStream();
                ipfs.exportCar(root, car);
                other.importCar(Source.file(car.toByteArray()));
                other.pin(root);
            };
        }, "3 SHA-256", n -> hashes(3 * n));
    }

    private static void files() {
        row("transfer", "StreamTransfer of a folder of n files of 1 kB", 300, n -> {
            Path from = smallFiles(n);
            Path to = folder();
            Peer server = peer();
            server.handle(PROTOCOL, stream -> {
                try (StreamTransfer transfer = StreamTransfer.on(world(), stream)) {
                    transfer.save(DownloadFolder.of(to, transfer.awaitListing().name()), _ -> {});
                    transfer.confirm();
                }
            });
            Stream stream = clientOf(server).open(server.peerId(), PROTOCOL);
            return () -> {
                try (StreamTransfer transfer = StreamTransfer.on(world(), stream)) {
                    transfer.send(FolderContents.of(from), Bytes.wrap(bytes(StreamTransfer.ID_BYTES)));
                }
            };
        }, "Files.copy", n -> {
            Path from = smallFiles(n);
            Path to = folder();
            return times(n, i -> Files.copy(from.resolve("f" + i), to.resolve("f" + i)));
        });
        row("torrent-create", "a torrent of n files of 1 kB", 500, n -> {
            Path from = smallFiles(n);
            Path to = folder().resolve("torrent");
            return () -> TorrentClient.create(closing(FolderContents.of(from)), to, List.of());
        }, "read and hash", PeerRows::hashFiles);
    }

    private static Timed plainStream(int mebibytes) {
        Peer server = peer();
        server.handle(PROTOCOL, stream -> discard(stream.input(), stream.output(), mebibytes));
        Stream stream = clientOf(server).open(server.peerId(), PROTOCOL);
        return () -> upload(stream.input(), stream.output(), mebibytes);
    }

    private static void upload(InputStream in, OutputStream out, int mebibytes) throws Exception {
        byte[] chunk = new byte[1 << 16];
        repeat(16 * mebibytes, _ -> out.write(chunk));
        require(in.read() == 1);
    }

    private static void discard(InputStream in, OutputStream out, int mebibytes) throws IOException {
        byte[] chunk = new byte[1 << 16];
        for (int i = 0; i < 16 * mebibytes; i++) {
            in.readNBytes(chunk, 0, chunk.length);
        }
        out.write(1);
    }

    private static Timed calls(int count) {
        Peer server = peer();
        RpcMethod<byte[], byte[]> echo = RpcMethod.of(PROTOCOL, RpcCodec.bytes(), RpcCodec.bytes());
        echo.serve(server, _ -> true, (request, _) -> request);
        Peer client = clientOf(server);
        return times(count, _ -> echo.call(client, server.peerId(), new byte[100], WAIT));
    }

    private static Peer hub(int connections) throws Exception {
        Peer hub = peer();
        repeat(connections, _ -> hub.connect(peer().addresses().getFirst()).identified().await(WAIT));
        return hub;
    }

    private static List<Dht> dhtNodes() throws Exception {
        Validator any = new Validator() {
            @Override
            public void check(Bytes key, Bytes value, long epochMs) {}

            @Override
            public boolean isBetter(Bytes value, Bytes than) {
                return false;
            }
        };
        List<Peer> peers = new ArrayList<>();
        List<Dht> nodes = new ArrayList<>();
        repeat(5, _ -> {
            Peer peer = peer();
            nodes.add(Dht.on(peer, DhtOptions.lan().mode(DhtOptions.Mode.SERVER).validator("bench", any)));
            peers.forEach(other -> peer.connect(other.addresses().getFirst()));
            peers.add(peer);
        });
        nodes.forEach(node -> require(node.awaitRoutingTableSize(4, WAIT)));
        return nodes;
    }

    private static List<PeerGroup> group() throws Exception {
        Peer first = world().peer(options -> options.listen("127.0.0.1:0"));
        String address = first.srpEndpoint().toString();
        Peer second = world().peer(options -> options.listen("127.0.0.1:0").bootstrap(address));
        List<PeerGroup> group = List.of(first.joinGroup("bench", "secret"), second.joinGroup("bench", "secret"));
        while (group.stream().anyMatch(member -> member.peers().isEmpty())) {
            Thread.sleep(10);
        }
        return group;
    }

    private static Ipfs newIpfs() {
        return Ipfs.on(peer(), IpfsOptions.defaults().withoutDht());
    }

    private static Map<String, Source> sources(int count) throws Exception {
        Map<String, Source> files = new HashMap<>();
        repeat(count, i -> files.put("f" + i, Source.file(bytes(1_000))));
        return files;
    }

    private static Path smallFiles(int count) throws Exception {
        if (!FOLDERS.containsKey(count)) {
            Path folder = folder();
            repeat(count, i -> Files.write(folder.resolve("f" + i), bytes(1_000)));
            FOLDERS.put(count, folder);
        }
        return FOLDERS.get(count);
    }

    private static Timed hashFiles(int count) throws Exception {
        Path folder = smallFiles(count);
        return times(count, i -> sink = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(folder.resolve("f" + i))));
    }

    private static Timed hashes(int count) {
        byte[] content = bytes(1_000);
        return times(count, _ -> sink = MessageDigest.getInstance("SHA-256").digest(content));
    }
}
