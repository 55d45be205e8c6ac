package dev.starling.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.core.Endpoint;
import dev.starling.testbed.lab.Crew;
import java.util.List;

/** This process as a member: it does runs for whoever asks, until it is closed. */
public final class ClusterMember implements AutoCloseable {
    private final HazelcastInstance instance;

    private ClusterMember(HazelcastInstance instance) {
        this.instance = instance;
    }

    /**
     * Listens, and joins other members where some are named.
     *
     * @param listen the address by which others reach this machine; with port 0 any port
     * @param others some members' addresses; those lead to the rest
     * @throws Crew.Refused where it cannot listen, or none of the others answers
     */
    public static ClusterMember start(Endpoint listen, List<Endpoint> others, Lender lender) {
        Config config = ClosedConfig.member(listen, Cluster.texts(others), lender.threads());
        lender.joins(config);
        HazelcastInstance instance;
        try {
            instance = Hazelcast.newHazelcastInstance(config);
        } catch (HazelcastException | IllegalStateException e) {
            throw new Crew.Refused("cannot listen at " + listen + ": " + e.getMessage());
        }
        ClusterMember member = new ClusterMember(instance);
        if (!others.isEmpty() && member.members() == 1) {
            member.close();
            throw new Crew.Refused(Cluster.nobodyAt(others));
        }
        return member;
    }

    /** Where it listens. */
    public String address() {
        return Cluster.address(instance.getCluster().getLocalMember());
    }

    /** How many members there are, this one among them. */
    public int members() {
        return instance.getCluster().getMembers().size();
    }

    /** Leaves at once, as if it were killed: what it has not finished is done by others. */
    @Override
    public void close() {
        instance.getLifecycleService().terminate();
    }
}
