package dev.starling.lab.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Requests a member's thread count and version, as in {@code 4 0.1.0 (abcdef)}. This format must never change, because
 * it is used to detect version mismatches.
 */
final class HelloTask implements Callable<String>, IdentifiedDataSerializable, HazelcastInstanceAware {
    private @Nullable HazelcastInstance member;

    @Override
    public void setHazelcastInstance(HazelcastInstance instance) {
        member = instance;
    }

    @Override
    public String call() {
        if (member == null) {
            throw new IllegalStateException("the task is not running on a cluster member");
        }
        Lender lender = Lender.of(member);
        return lender.threads() + " " + lender.version();
    }

    @Override
    public int getFactoryId() {
        return TaskFactory.ID;
    }

    @Override
    public int getClassId() {
        return TaskFactory.HELLO;
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
}
