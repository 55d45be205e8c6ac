package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Passes receipts through one neighbour, so that a device learns of holders that are never online together with it. A device asks about one of
 * its marks after it has sent all that precedes it. The neighbour raises its own mark, and names each device that confirms that one.
 */
public final class Hearsay {
    /** A mark of one run of a device. */
    record Question(long run, long mark) {}

    private record Asked(Question question, long ownMark) {}

    /** The largest number that the encoding has. */
    private static final long RUN_LIMIT = 1L << 53;

    private final Replica replica;
    private final long run;
    private long wantedMark;
    private long askedMark;
    /** The latest own mark that is on each device's disk, according to a neighbour. */
    private final Map<Bytes, Long> reported = new TreeMap<>();

    /** The latest own mark that each neighbour has confirmed as stored. */
    private final Map<Bytes, Long> confirmed = new TreeMap<>();

    private final Map<Bytes, Asked> questions = new HashMap<>();
    private long latestOwnMark;
    private long version;

    Hearsay(Replica replica) {
        this.replica = replica;
        run = replica.random().nextLong(RUN_LIMIT);
    }

    /** Notes that an application follows a mark. The next {@link Replica#maintain} asks about it, so that many receipts cost one question. */
    public void follow(long mark) {
        wantedMark = mark;
    }

    boolean isDue() {
        return askedMark < wantedMark;
    }

    void ask() {
        askedMark = wantedMark;
    }

    /** Returns the question for the neighbours. Its mark is 0 if there is none. */
    Question question() {
        return new Question(run, askedMark);
    }

    /** Returns the devices of which a neighbour has said that they store a mark. */
    public List<Bytes> holders(long mark) {
        return atLeast(reported, mark);
    }

    private static List<Bytes> atLeast(Map<Bytes, Long> marks, long mark) {
        return marks.entrySet().stream()
                .filter(entry -> entry.getValue() >= mark)
                .map(Map.Entry::getKey)
                .toList();
    }

    void onAnswer(Question question, List<Bytes> holders) {
        if (question.run() == run && question.mark() <= askedMark) {
            holders.stream()
                    .filter(device -> replica.isMember(device)
                            && !device.equals(replica.identity().publicKey()))
                    .forEach(device -> reported.merge(device, question.mark(), Math::max));
        }
    }

    void onQuestion(Bytes device, Question question) {
        if (!questionOf(device).equals(Optional.of(question))) {
            latestOwnMark = replica.raiseMark();
            questions.put(device, new Asked(question, latestOwnMark));
            version++;
        }
    }

    void onStored(Bytes device, long mark) {
        version += confirmed.getOrDefault(device, 0L) < latestOwnMark ? 1 : 0;
        confirmed.put(device, mark);
    }

    /** Returns a number that changes whenever an answer may have changed. */
    long version() {
        return version;
    }

    Optional<Question> questionOf(Bytes device) {
        return Optional.ofNullable(questions.get(device)).map(Asked::question);
    }

    /** Returns the other devices that store what a device has asked about. */
    List<Bytes> answerFor(Bytes device) {
        Asked asked = questions.get(device);
        return asked == null
                ? List.of()
                : atLeast(confirmed, asked.ownMark()).stream()
                        .filter(other -> !other.equals(device))
                        .toList();
    }
}
