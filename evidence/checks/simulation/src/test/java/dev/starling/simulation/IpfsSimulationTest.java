package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.CarSelection;
import dev.starling.ipfs.FakeHttp;
import dev.starling.ipfs.GetResult;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.IpfsRetrieval;
import dev.starling.ipfs.Source;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;

@Tag("large")
class IpfsSimulationTest {
    private static final long STORE_BYTES = 1 << 20;

    /** A Bitswap message carries about 512 KiB, so a smaller download would arrive all at once. */
    private final SampleFolder folder = new SampleFolder(6, 140_000);

    private Cid root;
    private boolean verified;

    /** The acknowledged pins with their content, and the acknowledged removals. Content whose last operation failed is in neither. */
    private final Map<Cid, byte[]> pinned = new LinkedHashMap<>();

    private final Set<Cid> removed = new HashSet<>();

    // The shared workload also marks conditions that only other tests are meant to reach.
    @SimulationTest(requireSometimes = false, seeds = 2, regressions = "227639619,crash:getter@2202+1400:getter:send:1")
    void a_folder_is_found_and_arrives_intact_after_the_faults(Simulation simulation) throws IOException {
        download(simulation, Variety.none(simulation));
        Baseline.check(simulation);
    }

    @SimulationTest(
            requireSometimes = true,
            seeds = 2,
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void downloads_survive_crashes_and_disk_faults(Simulation simulation) throws IOException {
        simulation.seedNode().excludeFaults(FaultKind.values());
        download(simulation, new Variety(simulation));
        SampleFolder.cutPower(simulation);
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 2)
    void a_domain_leads_through_linked_data_to_a_provider_that_only_a_router_knows(Simulation simulation) {
        Variety variety = new Variety(simulation);
        ImportProfile profile = variety.oneOf("profile", List.of(ImportProfile.values()));
        byte[] content = new byte[300_000];
        new SplittableRandom(simulation.seed()).nextBytes(content);
        AtomicReference<Peer> provider = new AtomicReference<>();
        IpfsOptions direct = IpfsOptions.defaults().withoutDht();
        simulation.node("provider", node -> {
            provider.set(variety.openPeer(node));
            Cid file = Ipfs.on(provider.get(), direct).add(Source.file(content), profile);
            Bytes metadata = Bytes.utf8("{\"image\":{\"/\":\"" + file + "\"}}");
            Cid inline = Cid.v1(Cid.DAG_JSON, new Multihash(Multihash.IDENTITY, metadata));
            simulation.world().dns().txtRecords("_dnslink.site.example", "dnslink=/ipfs/" + inline);
        });
        List<URI> routers = List.of(URI.create("http://127.0.0.1:1"));
        simulation.node("reader", node -> {
            Ipfs ipfs = Ipfs.on(variety.openPeer(node), FakeHttp.options(routerFor(provider), routers, List.of()));
            // Each round outlasts the cached record, so name servers are asked during the faults and after them.
            while (!verified) {
                boolean healed = simulation.isHealed();
                IpfsPath image =
                        retry(simulation, node, () -> ipfs.resolveName(IpfsPath.parse("/ipns/site.example/image")));
                assertThat(retry(simulation, node, () -> read(ipfs, image))).isEqualTo(content);
                verified = healed;
                simulation.world().sleep(ofSeconds(61));
            }
        });
        variety.runWithFaults(ofSeconds(70));
        simulation.eventually("the file is read", ofMinutes(5), () -> verified);
        Baseline.check(simulation);
    }

    /** Returns an HTTP client whose only server is a delegated router that knows the provider's current addresses. */
    private static LinkDriver routerFor(AtomicReference<Peer> provider) {
        return (LinkDriver) Proxy.newProxyInstance(
                LinkDriver.class.getClassLoader(), new Class<?>[] {LinkDriver.class}, (proxy, fetch, arguments) -> {
                    if (fetch.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, fetch, arguments);
                    }
                    Peer peer = provider.get();
                    String addresses = peer.addresses().stream()
                            .map(address -> "\"" + address + "\"")
                            .collect(Collectors.joining(","));
                    return Bytes.utf8("{\"Schema\":\"peer\",\"ID\":\"" + peer.peerId() + "\",\"Addrs\":[" + addresses
                                    + "]}")
                            .toArray();
                });
    }

    private static byte[] read(Ipfs ipfs, IpfsPath path) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            ipfs.copyRange(path, 0, Long.MAX_VALUE, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** At these seeds, the blocks cross a relay from a saturated uplink, where they delay every liveness probe. */
    @SimulationTest(
            seeds = 1,
            regressions = {"13,none", "20270101001,none", "20270103008,kill:gateway@5674+9326,nat-reboot:gateway@19620"
            })
    void partial_car_files_and_tar_files_equal_the_providers_own(Simulation simulation) {
        byte[] content = new byte[900_000];
        new SplittableRandom(simulation.seed()).nextBytes(content);
        Source site = Source.directory(Map.of("film", Source.file(content)));
        AtomicReference<Bytes> expected = new AtomicReference<>();
        simulation.world().bandwidth(200_000, 32 << 10);
        simulation.node("provider", node -> {
            Ipfs ipfs = Ipfs.on(node.openPeer());
            root = ipfs.add(site, ImportProfile.UNIXFS_V0_2015);
            expected.set(archives(ipfs));
        });
        simulation.eventually("the folder is added", ofSeconds(5), () -> expected.get() != null);
        simulation.node("gateway", node -> {
            Ipfs ipfs = Ipfs.on(node.openPeer());
            assertThat(retry(simulation, node, () -> archives(ipfs))).isEqualTo(expected.get());
            verified = true;
        });
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("the archives arrive", ofMinutes(3), () -> verified);
        Baseline.check(simulation);
    }

    private Bytes archives(Ipfs ipfs) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (IpfsRetrieval retrieval = ipfs.retrieve(root)) {
            retrieval.exportCar(IpfsPath.of(root).resolve("film"), CarSelection.entityBytes(300_000, 600_000), out);
            retrieval.exportTar(root, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(out.toByteArray());
    }

    private void download(Simulation simulation, Variety variety) throws IOException {
        simulation.world().bandwidth(simulation.seed() % 4 == 0 ? 200_000 : 600_000, 32 << 10);
        folder.writeTo(simulation.node("provider", node -> {
            Ipfs ipfs = Ipfs.on(variety.openPeer(node), IpfsOptions.defaults().onWarning(node::log));
            root = retry(simulation, node, () -> ipfs.add(IpfsDisk.source(SampleFolder.on(node))));
        }));
        simulation.eventually("the folder is added", ofSeconds(5), () -> root != null);
        Node getter = simulation.node("getter", node -> {
            Ipfs ipfs = Ipfs.on(variety.openPeer(node));
            retry(simulation, node, () -> {
                if (!SampleFolder.isOn(node)) {
                    GetResult result = ipfs.get(IpfsPath.of(root), IpfsDisk.destination(SampleFolder.on(node)));
                    folder.acknowledge(node);
                    simulation.sometimes("a download resumes", result.progress().resumedBytes() > 0);
                }
                return true;
            });
        });
        folder.watch(simulation, getter);
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("the folder arrives", ofMinutes(3), () -> SampleFolder.isOn(getter));
    }

    @SimulationTest(
            seeds = 2,
            regressions = "248541911,disk-error:owner@13446+16000=15",
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void pins_and_their_removal_survive_crashes(Simulation simulation) {
        Node owner = simulation.node("owner", node -> {
            BlockStore store =
                    retry(simulation, node, () -> IpfsDisk.store(node.folder().resolve("ipfs"), STORE_BYTES));
            assertThat(store.pins()).containsAll(pinned.keySet()).noneMatch(removed::contains);
            Ipfs ipfs =
                    Ipfs.on(node.openPeer(), IpfsOptions.defaults().store(store).withoutDht());
            while (!simulation.isHealed()) {
                changePin(node, ipfs);
                new Operations(simulation, node).pause(ofSeconds(1));
            }
            pinned.forEach((cid, content) ->
                    assertThat(ipfs.block(IpfsPath.of(cid)).toArray()).isEqualTo(content));
            verified = true;
        });
        simulation.runWithFaults(ofSeconds(30));
        owner.crash(ofSeconds(1));
        simulation.eventually("the pinned content can be read", ofMinutes(2), () -> verified);
        Baseline.check(simulation);
    }

    /** Adds or removes one of a few contents, so that a block which a crash has damaged is added again. */
    private void changePin(Node node, Ipfs ipfs) throws IOException {
        byte[] content = new byte[5_000];
        new SplittableRandom(node.random().nextInt(8)).nextBytes(content);
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha2_256(Bytes.wrap(Hashes.sha256(content))));
        removed.remove(cid);
        try {
            if (pinned.remove(cid) == null) {
                pinned.put(ipfs.add(new ByteArrayInputStream(content), ImportProfile.UNIXFS_V1_2025), content);
            } else {
                ipfs.remove(cid);
                removed.add(cid);
            }
        } catch (PeerException e) {
            assertThat(e.code()).isEqualTo(PeerException.Code.STORAGE);
        }
    }

    private static <T> T retry(Simulation simulation, Node node, Supplier<T> operation) {
        while (true) {
            try {
                return operation.get();
            } catch (PeerException e) {
                node.log("failed with " + e.code() + ": " + e.getMessage());
                simulation.world().sleep(ofSeconds(3));
            }
        }
    }
}
