package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.threads.ThreadScope;
import java.util.Hashtable;
import java.util.List;
import java.util.Vector;
import org.jspecify.annotations.Nullable;

/** Reports the steps at which the schedule may switch tasks, and the uses of static fields. */
final class StepHooks {
    private static final String CHANNEL = "dev/starling/internal/simulator/disk/DiskChannel";
    private static final String PROVIDER = "dev/starling/internal/simulator/disk/DiskProvider";

    private static final ClassValue<Boolean> THREAD_SAFE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getName().contains("Concurrent")
                    || type.getName().contains("Synchronized")
                    || type.getName().startsWith("java.util.concurrent.")
                    || type == Hashtable.class
                    || type == Vector.class;
        }
    };

    private StepHooks() {}

    static List<Hook> all() {
        return List.of(
                BridgeMethod.SYNC_STEP.hook((threads, call) -> reach(threads, call.argument(0))),
                BridgeMethod.COLLECTION_STEP.hook((threads, call) -> call.argument(0) != null
                                && THREAD_SAFE.get(call.argument(0).getClass())
                        ? reach(threads, call.argument(1))
                        : null),
                disk(CHANNEL, "read(Ljava/nio/ByteBuffer;"),
                disk(CHANNEL, "write(Ljava/nio/ByteBuffer;"),
                disk(CHANNEL, "force("),
                disk(PROVIDER, "newFileChannel("),
                disk(PROVIDER, "createDirectory("),
                disk(PROVIDER, "move("),
                disk(PROVIDER, "delete("),
                BridgeMethod.SPIN.hook((threads, call) -> {
                    threads.switches().spin();
                    return null;
                }),
                BridgeMethod.READ_STATIC.hook((threads, call) -> {
                    if (PoolHooks.markShared(call.argument(0))) {
                        threads.statics().ignore((String) call.argument(1));
                    } else {
                        threads.statics().use((String) call.argument(1), call.argument(0), /* writes= */ false);
                    }
                    return null;
                }),
                BridgeMethod.WRITE_STATIC.hook((threads, call) -> {
                    threads.statics().use((String) call.argument(0), null, /* writes= */ true);
                    return null;
                }));
    }

    private static Hook disk(String owner, String method) {
        return Hook.withThreads(owner, method, (threads, call) -> reach(threads, method));
    }

    private static @Nullable Object reach(ThreadScope threads, Object site) {
        threads.switches().reach((String) site);
        return null;
    }
}
