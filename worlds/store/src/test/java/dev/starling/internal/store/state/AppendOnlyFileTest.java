package dev.starling.internal.store.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.store.AppendOnlyFile;
import dev.starling.internal.host.store.LogFile;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A sync makes the file's current name durable, whoever has given it that name. */
final class AppendOnlyFileTest {
    private static final String NAME = "log";

    /** A power failure keeps an unsynced rename by chance, so each test meets several. */
    private static final int POWER_FAILURES = 16;

    private static AppendOnlyFile syncedLog(FaultyFolder folder) throws IOException {
        try (AppendOnlyFile log = new AppendOnlyFile(folder, NAME)) {
            log.append(UTF_8.encode("old"));
            log.sync();
            return log;
        }
    }

    private static void assertNextAppendIsDurable(AppendOnlyFile log, FaultyFolder folder) throws IOException {
        String before = new String(folder.content(NAME), UTF_8);
        try (log) {
            log.resume(before.length(), 0);
            log.append(UTF_8.encode(" and more"));
            log.sync();
        }
        folder.powerFailure();
        assertThat(folder.content(NAME)).asString(UTF_8).isEqualTo(before + " and more");
    }

    @Test
    void an_append_is_durable_although_another_process_has_ended_before_it_synced_its_replacement() throws IOException {
        for (int seed = 0; seed < POWER_FAILURES; seed++) {
            FaultyFolder folder = new FaultyFolder(new SplittableRandom(seed));
            AppendOnlyFile log = syncedLog(folder);
            try (LogFile next = folder.open("next")) {
                next.write(UTF_8.encode("new"), 0);
                next.force();
            }
            folder.rename("next", NAME);

            log.onReplaced();
            assertNextAppendIsDurable(log, folder);
        }
    }

    @Test
    void an_append_is_durable_whichever_step_of_an_earlier_replacement_has_failed() throws IOException {
        for (int seed = 0; seed < POWER_FAILURES; seed++) {
            boolean replaced = false;
            for (int operations = 0; !replaced; operations++) {
                FaultyFolder folder = new FaultyFolder(new SplittableRandom(seed));
                AppendOnlyFile log = syncedLog(folder);
                folder.failAfter(operations);
                try {
                    log.replace(next -> next.append(UTF_8.encode("new")));
                    replaced = true;
                } catch (IOException e) {
                    assertThat(folder.content(NAME)).asString(UTF_8).isIn("old", "new");
                }
                folder.failAfter(Long.MAX_VALUE);
                assertNextAppendIsDurable(log, folder);
            }
        }
    }
}
