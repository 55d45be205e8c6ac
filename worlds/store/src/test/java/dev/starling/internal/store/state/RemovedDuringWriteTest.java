package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.store.LogFolder;
import java.lang.reflect.Proxy;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Removing a folder takes several steps, so a write can fail before the writer can see that the folder is gone. */
final class RemovedDuringWriteTest {
    private final List<String> warnings = new ArrayList<>();
    private boolean filesRemoved;
    private boolean lockRemoved;

    private boolean renew() {
        boolean renewed = lockRemoved;
        if (renewed) {
            filesRemoved = false;
            lockRemoved = false;
        }
        return renewed;
    }

    private StateWriter writerAfterFailedWrite() {
        FaultyFolder files = new FaultyFolder(new SplittableRandom(2));
        LogFolder packets = (LogFolder) Proxy.newProxyInstance(
                LogFolder.class.getClassLoader(), new Class<?>[] {LogFolder.class}, (proxy, method, arguments) -> {
                    if (filesRemoved && method.getName().equals("open")) {
                        throw new NoSuchFileException("packets");
                    }
                    return method.invoke(files, arguments);
                });
        StateWriter writer = new StateWriter(
                new FaultyFolder(new SplittableRandom(1)), packets, StoreSettings.DEFAULT, warnings::add, this::renew);
        writer.open(0);
        filesRemoved = true;
        PacketChange put = new PacketChange.Put(Packets.random(new SplittableRandom(3)));
        assertThat(writer.commit(List.of(put), null, false, false, 1)).isFalse();
        return writer;
    }

    @Test
    void a_waiting_caller_does_not_wait_for_the_backoff_once_the_folder_can_be_restored() {
        StateWriter writer = writerAfterFailedWrite();
        lockRemoved = true;

        assertThat(writer.commit(List.of(), null, true, false, 2)).isTrue();
        assertThat(warnings.getLast()).contains("works again");
    }

    @Test
    void the_backoff_stays_the_same_while_the_folder_is_not_restored() {
        StateWriter writer = writerAfterFailedWrite();
        long retryAtNs = writer.wakeAtNs();

        assertThat(writer.commit(List.of(), null, true, false, 2)).isFalse();
        assertThat(writer.wakeAtNs()).isEqualTo(retryAtNs);
    }
}
