package dev.starling.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** One run, as words and a seed. The answer is a {@link Reply}. */
final class RunTask implements Callable<byte[]>, IdentifiedDataSerializable, HazelcastInstanceAware {
    private List<String> words = List.of();
    private long seed;
    private @Nullable HazelcastInstance member;

    /** To be read into. */
    RunTask() {}

    RunTask(List<String> words, long seed) {
        this.words = words;
        this.seed = seed;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance instance) {
        member = instance;
    }

    /** Also an error, such as too little memory, is an answer: others may do this run. */
    @Override
    public byte[] call() {
        try {
            Lender lender = Lender.of(Objects.requireNonNull(member));
            return Reply.of(lender.experiments().apply(words).run(seed));
        } catch (RuntimeException | Error e) {
            return Reply.of(e);
        }
    }

    @Override
    public int getFactoryId() {
        return TaskFactory.ID;
    }

    @Override
    public int getClassId() {
        return TaskFactory.RUN;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeStringArray(words.toArray(String[]::new));
        out.writeLong(seed);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        words = List.of(Objects.requireNonNull(in.readStringArray()));
        seed = in.readLong();
    }
}
