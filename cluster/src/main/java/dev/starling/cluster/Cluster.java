package dev.starling.cluster;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.core.Endpoint;
import dev.starling.testbed.lab.Crew;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Members of a cluster as hands of a crew, also those that join later. We come as a client: we need no port that others reach, and they notice
 * nothing when we go.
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
     * Finds the members that these addresses lead to, and hires them.
     *
     * @param version of Starling, as the members' {@link Lender}s have it
     * @param notes told what befalls members, from any thread
     * @throws Crew.Refused when nobody answers, or a member has another version
     */
    public static Cluster join(List<Endpoint> addresses, String version, Crew crew, Consumer<String> notes) {
        HazelcastInstance client;
        try {
            client = HazelcastClient.newHazelcastClient(ClosedConfig.client(texts(addresses)));
        } catch (HazelcastException | IllegalStateException e) {
            throw new Crew.Refused(nobodyAt(addresses));
        }
        Cluster cluster = new Cluster(client, version, crew, notes);
        try {
            client.getCluster().getMembers().forEach(cluster::hire);
            client.getCluster().addMembershipListener(new MembershipAdapter() {
                @Override
                public void memberAdded(MembershipEvent event) {
                    // On a thread of its own, since the member is asked something and Hazelcast's thread brings the
                    // answer.
                    Thread.ofVirtual().start(() -> cluster.hireLater(event.getMember()));
                }
            });
            // Whoever came in between.
            client.getCluster().getMembers().forEach(cluster::hire);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** The members' threads, all together. */
    public synchronized int threads() {
        return threads;
    }

    /** How many members have been hired. */
    public synchronized int members() {
        return known.size();
    }

    private void hireLater(Member member) {
        try {
            hire(member);
        } catch (Crew.Refused e) {
            notes.accept(e.getMessage() + " It gets no runs.");
        }
    }

    private synchronized void hire(Member member) {
        if (!known.add(member.getUuid())) {
            return;
        }
        MemberHand hand = new MemberHand(client, member);
        int lent = hand.greet(version);
        threads += lent;
        // One more than it has threads, so that the next run is there when one is done.
        for (int i = 0; i <= lent; i++) {
            crew.hire("at " + address(member), hand, why -> {
                if (hand.leaves()) {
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

    static String nobodyAt(List<Endpoint> addresses) {
        String all = addresses.stream().map(Endpoint::toString).collect(Collectors.joining(" or "));
        return "no member answers at " + all + "; start one there: starling lab member --listen "
                + addresses.getFirst();
    }
}
