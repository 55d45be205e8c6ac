package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Inventory;
import dev.starling.internal.spaces.files.Inventory.Pinned;
import dev.starling.internal.spaces.files.Supply;
import dev.starling.internal.spaces.files.Supply.Answer;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Session;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Brings this device's files to the <i>collectors</i> among its neighbours, which are the keepers and the devices that have asked for all files.
 * The space's lock guards it. Its requests run on threads of their own.
 */
final class FileSupplier {
    private static final Backoff ASK_RETRY = Backoff.exponential(Nanos.SECOND, 300 * Nanos.SECOND);
    private static final List<Answer> ANSWERS = List.of(Answer.values());

    private record Running(Session session, Supply supply) {
        /** A later session may confirm marks for a replica that has lost files meanwhile, so only this one counts. */
        long heldMark() {
            return Math.min(session.confirmedMark(), supply.heldMark());
        }
    }

    private record Report(Bytes device, Answer answer) {}

    private final SpaceFiles files;
    private final SpaceDriver driver;
    private final Replica replica;
    private final Inventory inventory;

    private final Set<Bytes> askers = new HashSet<>();
    private final Map<Bytes, Running> running = new TreeMap<>();
    /** The last {@link Running#heldMark} of each collector whose supply has ended. */
    private final Map<Bytes, Long> heldMarks = new HashMap<>();

    private final Set<Report> reported = new HashSet<>();
    /** The sessions whose neighbours know that this device collects. */
    private final Set<Session> asked = new HashSet<>();

    /** The number of unanswered offers to each device, including those of supplies that have ended. */
    private final Map<Bytes, Integer> offers = new HashMap<>();

    private boolean askAgain;
    /** The files that this device has added and referenced in this run, and that no collector has confirmed. */
    private final Set<Pin> unconfirmed = new HashSet<>();

    FileSupplier(SpaceFiles files, Inventory inventory) {
        this.files = files;
        this.inventory = inventory;
        driver = files.driver;
        replica = driver.replica;
    }

    /** Returns whether a device has each file that this one has added and referenced up to a mark. */
    boolean hasFiles(Bytes device, long mark) {
        Running now = running.get(device);
        long held = now != null && now.supply().isListed() ? now.heldMark() : heldMarks.getOrDefault(device, 0L);
        return files.store.isLoaded() && (mark < inventory.firstOwnMark() || mark <= held);
    }

    /** Notes a file that has become pinned or complete. */
    void add(Pinned file, boolean isNew) {
        running.values().forEach(each -> each.supply().add(file, replica.mark()));
        if (isNew && file.copy().own()) {
            unconfirmed.add(file.copy().pin());
        }
    }

    /** Stops offering a file that is no longer complete here. */
    void withhold(Pin pin) {
        running.values().forEach(each -> each.supply().withhold(pin));
    }

    void remove(Pin pin) {
        running.values().forEach(each -> each.supply().remove(pin));
        unconfirmed.remove(pin);
    }

    void onAsked(Bytes device) {
        askers.add(device);
        stop(device);
    }

    /** Makes all neighbours offer their files again, because this collector has lost a file or has gained room. */
    void askAgain() {
        askAgain = true;
    }

    private void stop(Bytes device) {
        Running ended = running.remove(device);
        if (ended != null && ended.supply().isListed()) {
            heldMarks.put(device, ended.heldMark());
        }
    }

    /** Adds the tasks that are due to a list, and returns the time of the next. */
    long step(long nowNs, List<Runnable> tasks) {
        askForOffers(tasks);
        if (inventory.isEmpty() && running.isEmpty() && inventory.firstOwnMark() == Long.MAX_VALUE) {
            return Env.NEVER;
        }
        List.copyOf(running.values()).stream()
                .filter(each -> !each.session().isEstablished())
                .forEach(each -> stop(each.session().device()));
        for (Session session : replica.sessions()) {
            if (session.isEstablished() && !running.containsKey(session.device()) && collects(session.device())) {
                running.put(session.device(), new Running(session, new Supply(replica.mark())));
            }
        }
        long deadlineNs = Env.NEVER;
        for (Running each : running.values()) {
            long confirmed = each.session().confirmedMark();
            if (each.supply().takeListing(confirmed, nowNs)) {
                tasks.add(() -> list(each));
            }
            Bytes device = each.session().device();
            if (offers.getOrDefault(device, 0) <= Supply.OFFERS_MAX) {
                for (Pin pin : each.supply().takeOffers(confirmed, nowNs)) {
                    offers.merge(device, 1, Integer::sum);
                    tasks.add(() -> offer(each, pin));
                }
            }
            deadlineNs = Math.min(deadlineNs, each.supply().deadlineNs());
        }
        return deadlineNs;
    }

    private boolean collects(Bytes device) {
        return askers.contains(device) || files.isKeeper(device);
    }

    private void askForOffers(List<Runnable> tasks) {
        boolean again = askAgain;
        askAgain = false;
        asked.removeIf(session -> again || !session.isEstablished());
        if (files.collects()) {
            // Each neighbour supplies a keeper at the start of a session, without being asked.
            boolean known = !again && files.isKeeper(replica.identity().publicKey());
            for (Session session : replica.sessions()) {
                if (session.isEstablished() && asked.add(session) && !known) {
                    tasks.add(() -> ask(session));
                }
            }
        }
    }

    private void ask(Session session) {
        Duration pause = Duration.ZERO;
        for (int failures = 1; !driver.await(() -> !session.isEstablished(), pause) && !driver.hasEnded(); failures++) {
            try (Stream stream = FileProtocol.open(driver, session.device(), FileProtocol.ASK)) {
                var unused = stream.readExactly(1);
                return;
            } catch (PeerException failed) {
                pause = Duration.ofNanos(ASK_RETRY.delayNs(failures));
            }
        }
    }

    private void list(Running to) {
        Bytes device = to.session().device();
        try (Stream stream = FileProtocol.open(driver, device, FileProtocol.LIST)) {
            int count = FileProtocol.readNumber(stream);
            Set<Pin> lacking = new LinkedHashSet<>();
            for (int i = 0; i < count; i++) {
                Pin pin = FileProtocol.readPin(stream);
                files.find(pin).ifPresent(copy -> lacking.add(copy.pin()));
            }
            driver.change(() -> {
                if (count < 0) {
                    to.supply().onListingFailed(driver.nowNs());
                    onUnwanted(to);
                } else {
                    to.supply()
                            .onListed(lacking.stream()
                                    .flatMap(pin -> inventory.findPinned(pin).stream())
                                    .toList());
                    unconfirmed.removeIf(pin -> !to.supply().owes(pin));
                }
            });
        } catch (PeerException failed) {
            driver.change(() -> to.supply().onListingFailed(driver.nowNs()));
        }
    }

    private void offer(Running to, Pin pin) {
        Answer answer = Answer.FAILED;
        try (Stream stream = FileProtocol.open(driver, to.session().device(), FileProtocol.OFFER, pin)) {
            // The answer follows the whole transfer, which has its own timeouts.
            stream.timeout(Duration.ZERO);
            int number = stream.readExactly(1)[0];
            answer = number >= 0 && number < ANSWERS.size() ? ANSWERS.get(number) : Answer.FAILED;
        } catch (PeerException failed) {
            // The supply repeats the offer.
        }
        Answer result = answer;
        driver.change(() -> onAnswer(to, pin, result));
    }

    private void onAnswer(Running to, Pin pin, Answer answer) {
        Bytes device = to.session().device();
        offers.computeIfPresent(device, (any, count) -> count > 1 ? count - 1 : null);
        boolean own = to.supply().owes(pin);
        to.supply().onAnswer(pin, answer, driver.nowNs());
        if (answer == Answer.HELD) {
            unconfirmed.remove(pin);
            if (own && to.supply().owedCount() == 0) {
                reported.removeIf(report -> report.device().equals(device));
            }
        } else if (answer == Answer.UNWANTED) {
            onUnwanted(to);
        } else if (answer != Answer.FAILED && own && reported.add(new Report(device, answer))) {
            driver.report("has a file of " + pin.size() + " bytes that "
                    + (answer == Answer.NO_ROOM
                            ? "exceeds the quota of " + SpaceDriver.peerOf(device) + "; raise that, or delete files"
                            : SpaceDriver.peerOf(device) + " cannot write to its disk; free some space there")
                    + ". The file stays on this device, and is offered again");
        }
    }

    private void onUnwanted(Running to) {
        Bytes device = to.session().device();
        if (to.equals(running.get(device)) && !files.isKeeper(device)) {
            askers.remove(device);
            stop(device);
        }
    }

    /** Delays the peer's close while a collector is fetching the files that this device has added. */
    final class Backlog implements Linger.Backlog {
        @Override
        public long size() {
            return driver.read(() -> {
                driver.flush();
                return unconfirmed.size();
            });
        }

        @Override
        public long remainingSteps() {
            return size() - files.server.sentChunks();
        }

        @Override
        public boolean flush() {
            return driver.read(() -> driver.links.linked().stream()
                    .filter(FileSupplier.this::collects)
                    .map(running::get)
                    .anyMatch(each -> each == null || each.supply().isBusy()));
        }

        @Override
        public long unstoredSize() {
            return driver.host().store().isPresent() ? 0 : size();
        }
    }
}
