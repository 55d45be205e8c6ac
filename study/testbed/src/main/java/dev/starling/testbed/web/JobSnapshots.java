package dev.starling.testbed.web;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Statistics;
import dev.starling.lab.bank.BankState;
import dev.starling.lab.bank.Transfer;
import dev.starling.overlay.snapshot.SnapshotReport;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.live.TakenSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Converts the snapshots of a testbed's banks for the web UI. */
public final class JobSnapshots {
    /**
     * One snapshot.
     *
     * @param complete whether all states and channels were reported
     * @param consistent whether no message in it was received before it was sent
     * @param conserved whether the tokens add up
     * @param expected the expected total; {@code found} is the actual one
     * @param missing a description of each peer that did not respond, with the reason
     */
    public record Snapshot(
            String id,
            int initiator,
            long startNs,
            long endNs,
            boolean complete,
            boolean consistent,
            boolean conserved,
            long expected,
            long found,
            List<PeerState> processes,
            List<ChannelState> channels,
            List<String> missing) {}

    /**
     * The recorded state of a peer.
     *
     * @param cutNs the time of recording, at which the cut crosses the peer's timeline
     * @param state the state as text
     * @param amount the peer's tokens
     * @param late whether it was reported much later than the others
     */
    public record PeerState(int peer, long cutNs, String state, long amount, boolean late) {}

    /** The messages that were in flight from one peer to another. */
    public record ChannelState(int from, int to, int messages, long amount) {}

    /** A record that takes more than this multiple of the median is marked as late. */
    private static final int LATE = 3;

    private JobSnapshots() {}

    public static Snapshot of(TakenSnapshot taken) {
        SnapshotResult result = taken.result();
        SnapshotReport report = result.report();
        long[] after = report.afterNs().values().stream()
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        long medianNs = after.length == 0 ? 0 : (long) Statistics.quantile(after, 0.5);
        List<PeerState> states = new ArrayList<>();
        List<ChannelState> channels = new ArrayList<>();
        long found = 0;
        for (SnapshotReport.ProcessRecord process : report.processes()) {
            long afterNs = report.afterNs().getOrDefault(process.name(), 0L);
            long balance = BankState.read(process.state()).balance();
            int peer = number(process.name().text());
            found += balance;
            states.add(new PeerState(
                    peer,
                    result.recordedNs().getOrDefault(process.name(), report.startedNs() + afterNs),
                    balance + " tokens",
                    balance,
                    medianNs > 0 && afterNs > LATE * medianNs));
            for (SnapshotReport.Channel channel : process.incoming()) {
                long amount = amount(channel.content());
                found += amount;
                channels.add(new ChannelState(number(channel.from().text()), peer, (int) channel.count(), amount));
            }
        }
        Set<Integer> unreached = new TreeSet<>(taken.running());
        states.forEach(state -> unreached.remove(state.peer()));
        report.missing().keySet().forEach(name -> unreached.remove(number(name.text())));
        List<String> missing = new ArrayList<>(missing(report));
        unreached.forEach(peer -> missing.add("peer-" + peer + " not reached"));
        return new Snapshot(
                report.id().toString(),
                taken.initiator(),
                report.startedNs(),
                report.endedNs(),
                report.complete() && unreached.isEmpty(),
                result.consistent(),
                result.conserved(),
                SnapshotResult.TOKENS_EACH * report.processes().size(),
                found,
                states,
                channels,
                missing);
    }

    private static long amount(List<Bytes> content) {
        long amount = 0;
        for (Bytes message : content) {
            amount += Transfer.read(message).amount();
        }
        return amount;
    }

    private static List<String> missing(SnapshotReport report) {
        return report.missing().entrySet().stream()
                .map(each ->
                        each.getKey().text() + " " + each.getValue().toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns the peer number in a label, such as 3 for {@code peer-3} and −1 for {@code seed-0}. */
    static int number(String label) {
        String digits = label.substring(label.indexOf('-') + 1);
        if (!digits.matches("[0-9]{1,6}")) {
            return 0;
        }
        int number = Integer.parseInt(digits);
        return label.startsWith("seed") ? -1 - number : number;
    }
}
