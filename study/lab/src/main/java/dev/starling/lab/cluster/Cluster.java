package dev.starling.lab.cluster;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.core.Endpoint;
import dev.starling.lab.experiment.Crew;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A Hazelcast client that registers the members of a cluster, including those that join later, as workers of a
 * {@link Crew}. As a client, it needs no reachable port, and the members are unaffected when it disconnects.
 */
public final class Cluster implements AutoCloseable {
    private final HazelcastInstance client;
    private final String version;
    private final Crew crew;
    private final Consumer<String> notes;
    private final Set<UUID> known = new HashSet<>();
    private int threads;

    private Cluster(HazelcastInstance client, String version, Crew crew, Consumer<String> notes) {
        this.client = client;
        this.version = version;
        this.crew = crew;
        this.notes = notes;
    }

    /**
     * Connects to the cluster at these addresses and registers its members as workers.
     *
     * @param version the Starling version, which must equal that of each member's {@link Lender}
     * @param notes receives messages about members that fail or are rejected, on any thread
     * @throws Crew.Refused if no member responds, or a member runs another version
     */
    public static Cluster join(List<Endpoint> addresses, String version, Crew crew, Consumer<String> notes) {
        HazelcastInstance client;
        try {
            client = HazelcastClient.newHazelcastClient(HazelcastConfigs.client(texts(addresses)));
        } catch (HazelcastException | IllegalStateException e) {
            throw new Crew.Refused(noMemberMessage(addresses));
        }
        Cluster cluster = new Cluster(client, version, crew, notes);
        try {
            client.getCluster().getMembers().forEach(cluster::register);
            client.getCluster().addMembershipListener(new MembershipAdapter() {
                @Override
                public void memberAdded(MembershipEvent event) {
                    // Use a separate thread, because this sends a request whose response arrives on Hazelcast's thread.
                    Thread.ofVirtual().start(() -> cluster.registerLateMember(event.getMember()));
                }
            });
            // Register the members that joined before the listener was added.
            client.getCluster().getMembers().forEach(cluster::register);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the total number of threads of all members. */
    public synchronized int threads() {
        return threads;
    }

    /** Returns the number of members seen so far. */
    public synchronized int members() {
        return known.size();
    }

    private void registerLateMember(Member member) {
        try {
            register(member);
        } catch (Crew.Refused e) {
            notes.accept(e.getMessage() + " It gets no runs.");
        }
    }

    private synchronized void register(Member member) {
        if (!known.add(member.getUuid())) {
            return;
        }
        MemberWorker hand = new MemberWorker(client, member);
        int memberThreads = hand.greet(version);
        threads += memberThreads;
        // Use one slot more than the member has threads, so that the next run is already queued when one finishes.
        for (int i = 0; i <= memberThreads; i++) {
            crew.hire("at " + address(member), hand, why -> {
                if (hand.markLost()) {
                    notes.accept(why + "; its runs are done by others");
                }
            });
        }
    }

    @Override
    public void close() {
        client.shutdown();
    }

    static String address(Member member) {
        String host = member.getAddress().getHost();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":"
                + member.getAddress().getPort();
    }

    static List<String> texts(List<Endpoint> addresses) {
        return addresses.stream().map(Endpoint::toString).toList();
    }

    static String noMemberMessage(List<Endpoint> addresses) {
        String all = addresses.stream().map(Endpoint::toString).collect(Collectors.joining(" or "));
        return "no member answers at " + all + "; start one there: starling lab member --listen "
                + addresses.getFirst();
    }
}
