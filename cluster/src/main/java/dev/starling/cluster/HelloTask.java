package dev.starling.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Asks a member for its threads and its version, {@code 4 0.1.0 (abcdef)}. This stays as it is, or other versions could not be told apart. */
final class HelloTask implements Callable<String>, IdentifiedDataSerializable, HazelcastInstanceAware {
    private @Nullable HazelcastInstance member;

    @Override
    public void setHazelcastInstance(HazelcastInstance instance) {
        member = instance;
    }

    @Override
    public String call() {
        if (member == null) {
            throw new IllegalStateException("not at a member");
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
