package dev.starling.lab.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.core.Endpoint;
import dev.starling.lab.experiment.Crew;
import java.util.List;

/** A cluster member in this process, which executes runs for any client until it is closed. */
public final class ClusterMember implements AutoCloseable {
    private final HazelcastInstance instance;

    private ClusterMember(HazelcastInstance instance) {
        this.instance = instance;
    }

    /**
     * Starts listening, and joins the given members, if any.
     *
     * @param listen the address at which others reach this machine; port 0 selects a free port
     * @param others the addresses of some members, through which the rest are discovered
     * @throws Crew.Refused if the address cannot be bound, or none of the other members responds
     */
    public static ClusterMember start(Endpoint listen, List<Endpoint> others, Lender lender) {
        Config config = HazelcastConfigs.member(listen, Cluster.texts(others), lender.threads());
        lender.registerIn(config);
        HazelcastInstance instance;
        try {
            instance = Hazelcast.newHazelcastInstance(config);
        } catch (HazelcastException | IllegalStateException e) {
            throw new Crew.Refused("cannot listen at " + listen + ": " + e.getMessage()
                    + "; give a free port and an address of this machine with --listen");
        }
        ClusterMember member = new ClusterMember(instance);
        if (!others.isEmpty() && member.members() == 1) {
            member.close();
            throw new Crew.Refused(Cluster.noMemberMessage(others));
        }
        return member;
    }

    /** Returns the listen address. */
    public String address() {
        return Cluster.address(instance.getCluster().getLocalMember());
    }

    /** Returns the number of members, including this one. */
    public int members() {
        return instance.getCluster().getMembers().size();
    }

    /**
     * Leaves the cluster immediately, as if the process were killed. Unfinished runs are reassigned to other workers.
     */
    @Override
    public void close() {
        instance.getLifecycleService().terminate();
    }
}
