package flock;

import dev.starling.peer.PeerGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** A vote in which every member counts all ballots. It works in whichever world the group belongs to. */
public final class Votes {
    private final PeerGroup group;
    private final Map<String, String> byVoter = new ConcurrentSkipListMap<>();

    /** Counts the ballots that are published in a group. */
    public Votes(PeerGroup group) {
        this.group = group;
        group.subscribe(message -> {
            String[] vote = message.text().split(" ", 2);
            byVoter.put(vote[0], vote[1]);
        });
    }

    /** Publishes a ballot. A voter's last ballot counts. */
    public void vote(String voter, String choice) {
        byVoter.put(voter, choice);
        group.publish(voter + " " + choice);
    }

    /** Returns the number of votes for a choice that have reached this member. */
    public long count(String choice) {
        return byVoter.values().stream().filter(choice::equals).count();
    }
}
