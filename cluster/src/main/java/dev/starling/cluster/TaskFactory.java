package dev.starling.cluster;

import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;

/** The two things that a member is asked, by their numbers on the wire. */
final class TaskFactory implements DataSerializableFactory {
    static final int ID = 5764;
    static final int HELLO = 1;
    static final int RUN = 2;

    @Override
    public IdentifiedDataSerializable create(int typeId) {
        return switch (typeId) {
            case HELLO -> new HelloTask();
            case RUN -> new RunTask();
            default -> throw new IllegalArgumentException("another version's task: " + typeId);
        };
    }
}
