package dev.starling.lab.cluster;

import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;

/** Creates the two task types that a member accepts from their type IDs on the wire. */
final class TaskFactory implements DataSerializableFactory {
    static final int ID = 5764;
    static final int HELLO = 1;
    static final int RUN = 2;

    @Override
    public IdentifiedDataSerializable create(int typeId) {
        return switch (typeId) {
            case HELLO -> new HelloTask();
            case RUN -> new RunTask();
            default ->
                throw new IllegalArgumentException(
                        "unknown task type " + typeId + "; the client may run another version");
        };
    }
}
