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
 * A scenario that runs by itself in a testbed that people watch, as {@link ScenarioRun} runs it: each step waits for the one before, and
 * at the end it is judged once. The testbed stays up. {@link #caption} and {@link #verdicts} are for any thread.
 */
public final class ScenarioPlay {
    /** As often as a run without a page looks whether a step is done, so that both are the same run at any speed. */
    private static final Duration LOOK = Duration.ofMillis(50);

    private final Scenario scenario;
    private final World world;
    private final MainJob job;
    private final LiveTestbed testbed;
    private final ScenarioWatch watch;
    private final Duration begin;
    private final Map<String, Verdict> unmet = new LinkedHashMap<>();
    private int step;
    private Duration lookAt = Duration.ZERO;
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
     * Begins now, and goes on while the testbed runs.
     *
     * @param started whether all peers were ready and linked
     */
    public static ScenarioPlay begin(
            Scenario scenario, World world, MainJob job, boolean started, LiveTestbed testbed, ScenarioWatch watch) {
        ScenarioPlay play = new ScenarioPlay(scenario, world, job, testbed, watch);
        if (scenario.whole() && !started) {
            play.unmet.put("the start", new Verdict(false, "not all peers were ready and linked"));
        }
        testbed.directedBy(play::goOn);
        return play;
    }

    /** What the latest step says, and then what there was to be seen. */
    public String caption() {
        return caption;
    }

    /** Its checks, and the steps that did not go as expected; empty until it is over. */
    public Optional<Map<String, Verdict>> verdicts() {
        return Optional.ofNullable(verdicts);
    }

    private Optional<Duration> goOn() {
        for (; step < scenario.events().size(); step++) {
            Scenario.Event event = scenario.events().get(step);
            if (answer == null && isAhead(event.at())) {
                return Optional.of(begin.plus(event.at()));
            }
            // How time passes is for those who watch to say.
            if (!LiveTestbed.aboutTime(event.control()) && !isDone(event)) {
                return Optional.of(lookAt);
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
            say(event.say());
            answer = testbed.begin(event.control());
            lookAt = world.elapsed();
        }
        if (lookAt.compareTo(world.elapsed()) > 0) {
            return false;
        }
        if (!answer.isDone()) {
            lookAt = world.elapsed().plus(LOOK);
            return false;
        }
        String why = Expectations.unmet(answer.join(), event.expect());
        if (!why.isEmpty()) {
            unmet.put("step " + (step + 1) + ", " + ControlText.format(event.control()), new Verdict(false, why));
        }
        answer = null;
        if (!event.see().isEmpty()) {
            say((event.say() + " " + event.see()).strip());
        }
        return true;
    }

    private void say(String text) {
        if (!text.isEmpty()) {
            caption = text;
        }
    }
}
