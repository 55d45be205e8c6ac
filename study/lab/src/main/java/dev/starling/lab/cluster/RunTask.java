package dev.starling.lab.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import dev.starling.lab.experiment.Experiment;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A batch of runs of one experiment, given as arguments and seeds. The response is a {@link RunReply}. */
final class RunTask implements Callable<byte[]>, IdentifiedDataSerializable, HazelcastInstanceAware {
    private List<String> words = List.of();
    private long[] seeds = {};
    private @Nullable HazelcastInstance member;

    /** Creates an empty task for deserialization. */
    RunTask() {}

    RunTask(List<String> words, long[] seeds) {
        this.words = words;
        this.seeds = seeds;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance instance) {
        member = instance;
    }

    /**
     * Executes the runs. An error such as running out of memory is returned as a response, so that other workers can
     * take over.
     */
    @Override
    public byte[] call() {
        try {
            Lender lender = Lender.of(Objects.requireNonNull(member));
            Experiment experiment = lender.experiments().apply(words);
            return RunReply.of(Arrays.stream(seeds).mapToObj(experiment::run).toList());
        } catch (RuntimeException | Error e) {
            return RunReply.of(e);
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
        out.writeLongArray(seeds);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        words = List.of(Objects.requireNonNull(in.readStringArray()));
        seeds = Objects.requireNonNull(in.readLongArray());
    }
}
