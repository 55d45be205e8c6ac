package dev.starling.internal.ipfs.bitswap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Presence;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against model providers, which answer in steps of 10 ms. */
class WantMachineTest {
    private static final long STEP_NS = 10_000_000L;
    private static final int BLOCK_BYTES = 256 << 10;

    private static final class Provider {
        final SequencedSet<Cid> requests = new LinkedHashSet<>();
        final List<Presence> presences = new ArrayList<>();
        Predicate<Cid> has = cid -> true;
        /** The steps that one block takes, or 0 if no block is ever sent. */
        int stepsPerBlock;

        int sent;
        int requestsMax;
    }

    private final WantMachine machine = new WantMachine(BitswapConfig.DEFAULT);
    private final Map<String, Provider> providers = new LinkedHashMap<>();
    private final List<WantOutput> others = new ArrayList<>();
    private int delivered;
    private long step;

    static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Blocks.sha256(ByteBuffer.allocate(4).putInt(0, number)));
    }

    private Provider connect(String name, int stepsPerBlock) {
        Provider provider = new Provider();
        provider.stepsPerBlock = stepsPerBlock;
        providers.put(name, provider);
        feed(new WantInput.SourceUp(name));
        return provider;
    }

    private void request(long session, int blocks, int bytes) {
        feed(new WantInput.Open(session, 3000 * STEP_NS));
        feed(new WantInput.Request(
                session,
                IntStream.range(0, blocks)
                        .mapToObj(n -> new WantInput.Wanted(cid(n), bytes))
                        .toList()));
    }

    private void feed(WantInput input) {
        machine.handle(input, new TestEnv<WantOutput>(step * STEP_NS, output -> {
            if (output instanceof WantOutput.Send(String name, List<Entry> entries)) {
                entries.forEach(entry -> receive(providers.get(name), entry));
            } else if (output instanceof WantOutput.Deliver) {
                delivered++;
            } else {
                others.add(output);
            }
        }));
    }

    private static void receive(Provider provider, Entry entry) {
        if (entry.kind() == Kind.CANCEL) {
            provider.requests.remove(entry.cid());
        } else if (entry.kind() == Kind.WANT_HAVE || !provider.has.test(entry.cid())) {
            provider.presences.add(new Presence(entry.cid(), provider.has.test(entry.cid())));
        } else {
            provider.requests.add(entry.cid());
            provider.requestsMax = Math.max(provider.requestsMax, provider.requests.size());
        }
    }

    /** Runs until this many blocks have been delivered or a minute has passed, and returns the elapsed seconds. */
    private double run(int blocks) {
        for (long end = step + 6000; delivered < blocks && step < end; step++) {
            providers.forEach((name, provider) -> {
                List<WantInput.Arrived> arrived = new ArrayList<>();
                if (provider.stepsPerBlock > 0 && step % provider.stepsPerBlock == 0 && !provider.requests.isEmpty()) {
                    arrived.add(new WantInput.Arrived(
                            provider.requests.removeFirst().hash(), BLOCK_BYTES));
                    provider.sent++;
                }
                List<Presence> presences = List.copyOf(provider.presences);
                provider.presences.clear();
                if (!arrived.isEmpty() || !presences.isEmpty()) {
                    feed(new WantInput.Received(name, arrived, presences));
                }
            });
            if (machine.deadlineNs() <= step * STEP_NS) {
                feed(new WantInput.Tick());
            }
        }
        return step * STEP_NS / 1e9;
    }

    @Test
    void the_first_named_provider_is_asked_for_a_block_at_once_and_its_silence_delays_no_other() {
        request(1, 1, BLOCK_BYTES);
        feed(new WantInput.Named(1, "silent"));
        feed(new WantInput.Named(1, "second"));
        Provider silent = connect("silent", 0);
        Provider second = connect("second", 1);
        assertThat(silent.requests).containsExactly(cid(0));
        assertThat(second.requests).isEmpty();
        assertThat(run(1)).isLessThan(0.1);
    }

    @Test
    void equal_providers_share_the_work_without_duplicates() {
        List<Provider> all = List.of(connect("a", 2), connect("b", 2), connect("c", 2));
        request(1, 300, BLOCK_BYTES);
        assertThat(run(300)).isLessThan(2.3);
        assertThat(all).allSatisfy(provider -> assertThat(provider.sent).isBetween(85, 115));
        assertThat(all.stream().mapToInt(provider -> provider.sent).sum()).isEqualTo(300);
        assertThat(machine.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void a_provider_that_is_slow_or_sends_nothing_hardly_delays_the_end(int stepsPerBlock) {
        Provider slow = connect("slow", stepsPerBlock);
        connect("fast", 1);
        request(1, 200, BLOCK_BYTES);
        assertThat(run(200)).isLessThan(2.6);
        assertThat(slow.requests).isEmpty();
    }

    @Test
    void providers_with_different_halves_complete_the_content() {
        connect("even", 1).has = cid -> cid.hash().digest().at(0) % 2 == 0;
        connect("odd", 1).has = cid -> cid.hash().digest().at(0) % 2 != 0;
        request(1, 200, BLOCK_BYTES);
        assertThat(run(200)).isLessThan(2);
    }

    @Test
    void a_provider_that_pauses_is_asked_again() {
        Provider only = connect("only", 0);
        request(1, 100, 1000);
        run(1);
        assertThat(others).contains(new WantOutput.Noticed("only", WantOutput.Event.SILENT));
        assertThat(others.getLast())
                .isInstanceOfSatisfying(
                        WantOutput.Stalled.class,
                        stalled -> assertThat(stalled.silent()).containsExactly("only"));
        assertThat(only.requests).isEmpty();

        request(2, 100, 1000);
        for (long end = step + 700; step < end; step++) {
            feed(new WantInput.Received("only", List.of(), List.copyOf(only.presences)));
            only.presences.clear();
            only.requests.clear();
            feed(new WantInput.Tick());
        }
        only.stepsPerBlock = 1;
        double resumed = step * STEP_NS / 1e9;
        assertThat(run(100) - resumed).isLessThan(7);
    }

    @Test
    void a_provider_never_gets_more_wants_than_kubo_keeps() {
        Provider only = connect("only", 1);
        request(1, 1100, 100);
        run(1100);
        assertThat(only.requestsMax)
                .isEqualTo(BitswapConfig.DEFAULT.requestsPerSourceMax())
                .isLessThan(1024);
    }

    @Test
    void sessions_share_a_want_until_the_last_one_closes() {
        Provider only = connect("only", 1);
        request(1, 5, BLOCK_BYTES);
        request(2, 5, BLOCK_BYTES);
        request(3, 5, BLOCK_BYTES);
        feed(new WantInput.Close(1));
        run(10);
        assertThat(delivered).isEqualTo(10);
        assertThat(only.sent).isEqualTo(5);
    }
}
