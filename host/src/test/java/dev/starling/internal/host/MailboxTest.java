package dev.starling.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The queue between a peer and a handler of the application. */
class MailboxTest {
    /** Runs application code when the test says so, until it would wait. */
    private static final class Driver implements WorldDriver {
        final List<Runnable> bodies = new ArrayList<>();
        final List<Throwable> thrown = new ArrayList<>();

        private static final class Waits extends Error {
            private static final long serialVersionUID = 1L;
        }

        void run() {
            while (!bodies.isEmpty()) {
                Runnable body = bodies.removeFirst();
                try {
                    body.run();
                } catch (Waits idle) {
                    bodies.add(body);
                    return;
                } catch (IllegalArgumentException ofTheHandler) {
                    thrown.add(ofTheHandler);
                }
            }
        }

        @Override
        public void spawn(String name, Runnable body) {
            bodies.add(body);
        }

        @Override
        public WaitPoint waitPoint() {
            return new WaitPoint() {
                @Override
                public boolean await(BooleanSupplier condition, Duration timeout) {
                    if (!condition.getAsBoolean()) {
                        throw new Waits();
                    }
                    return true;
                }

                @Override
                public void signal() {}
            };
        }

        @Override
        public SortedMap<String, Long> counters() {
            return new TreeMap<>();
        }

        @Override
        public void close() {}
    }

    private final Driver driver = new Driver();
    private final List<Integer> handled = new ArrayList<>();

    @Test
    void a_handler_that_does_not_keep_up_gets_the_first_4096_and_the_rest_is_dropped_and_counted() {
        Mailbox<Integer> mailbox = new Mailbox<>(driver, "slow", handled::add, closed -> {});
        for (int i = 0; i < 5000; i++) {
            mailbox.put(i);
        }
        assertThat(mailbox.dropped()).isEqualTo(5000 - 4096);
        driver.run();
        assertThat(handled)
                .containsExactlyElementsOf(IntStream.range(0, 4096).boxed().toList());
        mailbox.put(7);
        driver.run();
        assertThat(handled).hasSize(4097).endsWith(7);
    }

    @Test
    void messages_that_arrive_during_a_drain_are_counted() {
        Mailbox<Integer> mailbox = new Mailbox<>(driver, "slow", handled::add, closed -> {});
        mailbox.put(1);
        assertThatThrownBy(() -> mailbox.drain(Duration.ofSeconds(1))).isInstanceOf(Driver.Waits.class);
        mailbox.put(2);
        mailbox.putWithoutLimit(3);
        driver.run();
        assertThat(handled).containsExactly(1);
        assertThat(mailbox.dropped()).isEqualTo(2);
    }

    @Test
    void what_waits_has_a_weight_and_16_MiB_are_enough() {
        Mailbox<Integer> mailbox = new Mailbox<>(driver, "slow", handled::add, mib -> mib << 20, closed -> {});
        for (int i = 0; i < 5; i++) {
            mailbox.put(4);
        }
        assertThat(mailbox.dropped()).isEqualTo(1);
        driver.run();
        mailbox.put(20);
        driver.run();
        assertThat(handled).as("one that is too heavy alone still comes").containsExactly(4, 4, 4, 4, 20);
    }

    @Test
    void a_handler_that_throws_is_reported_and_goes_on_with_the_next_message() {
        Mailbox<Integer> mailbox = new Mailbox<>(
                driver,
                "numbers",
                number -> {
                    if (number % 2 == 0) {
                        throw new IllegalArgumentException("not " + number);
                    }
                    handled.add(number);
                },
                closed -> {});
        for (int i = 0; i < 6; i++) {
            mailbox.put(i);
        }
        driver.run();
        assertThat(handled).containsExactly(1, 3, 5);
        assertThat(driver.thrown).extracting(Throwable::getMessage).containsExactly("not 0", "not 2", "not 4");
        assertThat(driver.bodies).as("one thread at a time").hasSize(1);
        mailbox.close();
        driver.run();
        assertThat(driver.bodies).isEmpty();
    }
}
