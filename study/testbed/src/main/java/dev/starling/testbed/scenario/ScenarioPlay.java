package dev.starling.testbed.scenario;

import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.live.LiveTestbed;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plays a scenario in an interactive testbed, with the same behaviour as {@link ScenarioRun}: each step waits for the
 * previous one, and the checks are evaluated once at the end. The testbed keeps running afterwards. {@link #caption}
 * and {@link #verdicts} are thread-safe.
 */
public final class ScenarioPlay {
    /**
     * The polling interval for the end of a step. It equals that of a run without the web UI, so that both runs are
     * identical at any speed.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Scenario scenario;
    private final World world;
    private final MainJob job;
    private final LiveTestbed testbed;
    private final ScenarioWatch watch;
    private final Duration begin;
    private final Map<String, Verdict> unmet = new LinkedHashMap<>();
    private int step;
    private Duration nextPoll = Duration.ZERO;
    private @Nullable CompletableFuture<ControlAnswer> answer;
    private volatile String caption = "";
    private volatile @Nullable Map<String, Verdict> verdicts;

    private ScenarioPlay(Scenario scenario, World world, MainJob job, LiveTestbed testbed, ScenarioWatch watch) {
        this.scenario = scenario;
        this.world = world;
        this.job = job;
        this.testbed = testbed;
        this.watch = watch;
        begin = world.elapsed();
    }

    /**
     * Starts the scenario, which proceeds while the testbed runs.
     *
     * @param started whether all peers were ready and linked
     */
    public static ScenarioPlay begin(
            Scenario scenario, World world, MainJob job, boolean started, LiveTestbed testbed, ScenarioWatch watch) {
        ScenarioPlay play = new ScenarioPlay(scenario, world, job, testbed, watch);
        if (scenario.whole() && !started) {
            play.unmet.put("the start", new Verdict(false, "not all peers were ready and linked"));
        }
        testbed.directedBy(play::advance);
        return play;
    }

    /** Returns the latest step's caption, followed by its explanation once the step has finished. */
    public String caption() {
        return caption;
    }

    /** Returns the results of the checks and the failed steps, or empty until the scenario has ended. */
    public Optional<Map<String, Verdict>> verdicts() {
        return Optional.ofNullable(verdicts);
    }

    private Optional<Duration> advance() {
        for (; step < scenario.events().size(); step++) {
            Scenario.Event event = scenario.events().get(step);
            if (answer == null && isAhead(event.at())) {
                return Optional.of(begin.plus(event.at()));
            }
            // Time commands are skipped, because the viewer controls the speed.
            if (!LiveTestbed.aboutTime(event.control()) && !isDone(event)) {
                return Optional.of(nextPoll);
            }
        }
        if (isAhead(scenario.lasts())) {
            return Optional.of(begin.plus(scenario.lasts()));
        }
        if (verdicts == null) {
            Map<String, Verdict> all = new LinkedHashMap<>(watch.verdicts(world.elapsed(), job));
            all.putAll(unmet);
            verdicts = Collections.unmodifiableMap(all);
        }
        return Optional.empty();
    }

    private boolean isAhead(Duration afterTheStart) {
        return begin.plus(afterTheStart).compareTo(world.elapsed()) > 0;
    }

    private boolean isDone(Scenario.Event event) {
        if (answer == null) {
            showCaption(event.say());
            answer = testbed.begin(event.control());
            nextPoll = world.elapsed();
        }
        if (nextPoll.compareTo(world.elapsed()) > 0) {
            return false;
        }
        if (!answer.isDone()) {
            nextPoll = world.elapsed().plus(POLL_INTERVAL);
            return false;
        }
        String why = Expectations.unmet(answer.join(), event.expect());
        if (!why.isEmpty()) {
            unmet.put("step " + (step + 1) + ", " + ControlText.format(event.control()), new Verdict(false, why));
        }
        answer = null;
        if (!event.see().isEmpty()) {
            showCaption((event.say() + " " + event.see()).strip());
        }
        return true;
    }

    private void showCaption(String text) {
        if (!text.isEmpty()) {
            caption = text;
        }
    }
}
