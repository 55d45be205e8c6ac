package dev.starling.testbed.run;

import dev.starling.internal.core.util.Excerpt;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Run.Event.StepEnded;
import dev.starling.testbed.run.Scenario.Captions;
import dev.starling.testbed.run.Scenario.Cue;
import dev.starling.testbed.run.Scenario.Mode;
import dev.starling.testbed.run.Scenario.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a run through its scenario. It begins the steps and the rounds of an overlay, and keeps the captions and checks.
 * The thread that drives the run calls the package's methods. The public ones are thread-safe, and synchronize on this object.
 */
public final class Script {
    /** A check and its verdict. {@code step} is the index of the step that it concerns, or −1 if it concerns the whole run. */
    public record Check(String name, Verdict verdict, int step) {}

    /** What the scenario has said at a time of the world. */
    public record Caption(Duration at, String text) {}

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([a-zA-Z]+)}");
    private static final int NO_STEP = -1;

    /** A repetition simulates the reader's waits again, so it leaves out those of a lesson that has been open for longer. */
    private static final Duration REPEATED_MAX = Duration.ofMinutes(5);

    /** A step or a round that has been submitted. */
    private record Pending(int step, boolean byReader, CompletableFuture<Answer> answer) {}

    private final Run run;
    private final Scenario scenario;
    private final Run.Listener listener;
    private final List<Step> steps = new ArrayList<>();
    private final List<Pending> pending = new ArrayList<>();
    private final List<StepEnded> results = new ArrayList<>();
    private final List<Caption> captions = new ArrayList<>();
    private final List<Check> failuresAndNamedSteps = new ArrayList<>();
    private final Map<String, Object> latestFields = new HashMap<>();
    private final Throttle judging = new Throttle();

    /** The explanations that wait for the end of a round, which shows the effect of their steps. */
    private final List<Captions> unexplained = new ArrayList<>();

    private Map<String, Verdict> verdicts = Map.of();
    private Duration origin = Duration.ZERO;
    private int next;
    private int rounds;

    /** The number of steps that begin without the reader. One more than all includes the end. */
    private int automatic;

    private boolean departed;
    private @Nullable Duration endedAt;

    Script(Run run, Scenario scenario, Run.Listener listener) {
        this.run = run;
        this.scenario = scenario;
        this.listener = listener;
        automatic = scenario.mode() == Mode.LESSON ? 0 : Integer.MAX_VALUE;
    }

    /** Starts the script's clock. {@code whole} says whether all peers are ready and linked. */
    synchronized void begin(boolean whole) {
        if (scenario.mode() == Mode.TEST) {
            run.network().defaultTest().forEach(line -> steps.add(new Step(Cue.AT_ONCE, line)));
        }
        steps.addAll(scenario.steps());
        origin = scenario.mode() == Mode.REPLAY ? lateness() : run.elapsed();
        if (scenario.goal().whole() && !whole) {
            fail("the start", "not all peers were ready and linked");
        }
    }

    /** Returns by how much the start has missed the first recorded command. All commands are delayed by that, and keep their intervals. */
    private Duration lateness() {
        Duration late = steps.isEmpty()
                ? Duration.ZERO
                : run.elapsed().minus(steps.getFirst().cue().time());
        return late.isNegative() ? Duration.ZERO : late;
    }

    private synchronized void fail(String name, String reason) {
        failuresAndNamedSteps.add(new Check(name, Verdict.broken(reason), NO_STEP));
    }

    /** Lets this many steps of a lesson begin without the reader. */
    void automate(int count) {
        automatic = Math.max(automatic, count);
    }

    /** Returns whether the script has ended, or waits for the reader. */
    boolean isIdle() {
        return isOver() || next >= automatic;
    }

    /** Begins what is due, and returns the time up to which the world may advance before the next call. */
    Duration advance() {
        collect();
        if (scenario.mode() != Mode.REPLAY && !pending.isEmpty()) {
            return Pace.NEVER;
        }
        if (isIdle()) {
            return isOverlay() && run.isIdle() ? beginRound() : Pace.NEVER;
        }
        Cue cue = next < steps.size() ? steps.get(next).cue() : scenario.goal().end();
        if (rounds < cue.rounds()) {
            return beginRound();
        }
        Duration due = origin.plus(cue.time());
        if (due.compareTo(run.elapsed()) > 0) {
            return due;
        }
        if (next < steps.size()) {
            beginStep(/* byReader= */ false, run.enqueueScripted(steps.get(next).line()));
        } else if (pending.isEmpty() || !scenario.goal().traceHash().isEmpty()) {
            end();
        } else {
            // This replay has no exact end, so its last commands may finish.
            return Pace.NEVER;
        }
        return Duration.ZERO;
    }

    private boolean isOverlay() {
        return scenario.setup().protocol().kind() == Protocol.Kind.OVERLAY;
    }

    private Duration beginRound() {
        pending.add(new Pending(NO_STEP, /* byReader= */ false, run.enqueueScripted(Protocol.ROUND)));
        return Duration.ZERO;
    }

    private void beginStep(boolean byReader, CompletableFuture<Answer> answer) {
        String say = captionsOf(next).say();
        pending.add(new Pending(next++, byReader, answer));
        caption(say, say);
    }

    /** Takes a command of the user for the lesson's next step, or else notes that the network no longer follows the lesson. */
    void userSubmitted(String line, CompletableFuture<Answer> answer) {
        if (scenario.mode() != Mode.LESSON) {
            return;
        }
        if (!hasDeparted()
                && next == done()
                && next < steps.size()
                && steps.get(next).line().equals(line)) {
            rememberCue();
            beginStep(/* byReader= */ true, answer);
            collect();
        } else if (!Pace.concerns(line)) {
            synchronized (this) {
                departed = true;
            }
        }
    }

    /** Moves the next step to the present moment, or to the end of the round that is in progress. */
    private synchronized void rememberCue() {
        Cue now = new Cue(run.elapsed().minus(origin), rounds + pending.size());
        if (now.time().compareTo(REPEATED_MAX) <= 0) {
            Step step = steps.get(next);
            steps.set(next, new Step(now, step.line(), step.expect(), step.check(), step.captions()));
        }
    }

    /** Returns the scenario with its steps at the moments at which the reader has run them, so that it repeats what the reader saw. */
    public synchronized Scenario asRead() {
        return scenario.mode() == Mode.LESSON && !steps.isEmpty()
                ? new Scenario(scenario.name(), scenario.about(), scenario.setup(), Mode.LESSON, steps, scenario.goal())
                : scenario;
    }

    /** Reports the steps and rounds that have finished. */
    void collect() {
        for (Pending each : pending.stream().filter(one -> one.answer.isDone()).toList()) {
            pending.remove(each);
            if (each.step == NO_STEP) {
                rounds++;
                listener.emitted(new Run.Event.RoundEnded(each.answer.join()));
                explain();
            } else {
                finishStep(each, each.answer.join());
            }
        }
    }

    private void finishStep(Pending finished, Answer answer) {
        Step step = steps.get(finished.step);
        if (finished.byReader && answer.ok() == step.expectsRefusal()) {
            // The reader may try again, for example after giving up.
            next = finished.step;
            return;
        }
        String say = captionsOf(finished.step).say();
        String unmet = Expectations.unmet(answer, step.expect());
        StepEnded result;
        synchronized (this) {
            latestFields.putAll(answer.fields());
            Captions texts = step.captions();
            result = new StepEnded(
                    step, new Captions(say, fill(texts.see()), texts.press(), texts.show()), answer, unmet);
            if (scenario.mode() == Mode.SCRIPT || scenario.mode() == Mode.LESSON) {
                results.add(result);
                // A reader chooses the time of a step, on which its unnamed expectations depend.
                if (!step.check().isEmpty() || (!unmet.isEmpty() && !finished.byReader)) {
                    failuresAndNamedSteps.add(checkOf(finished.step, result));
                }
            }
        }
        listener.emitted(result);
        unexplained.add(result.captions());
        if (!isOverlay()) {
            explain();
        }
    }

    private static Check checkOf(int index, StepEnded result) {
        String name = result.step().check().isEmpty()
                ? "step " + (index + 1) + ", " + result.step().line()
                : result.step().check();
        boolean met = result.unmet().isEmpty();
        return new Check(
                name,
                new Verdict(met, met || !result.answer().ok() ? result.answer().text() : result.unmet()),
                index);
    }

    private void explain() {
        unexplained.forEach(texts -> caption(texts.see(), (texts.say() + " " + texts.see()).strip()));
        unexplained.clear();
    }

    private void caption(String added, String shown) {
        if (!added.isEmpty()) {
            synchronized (this) {
                captions.add(new Caption(run.elapsed(), shown));
            }
            listener.emitted(new Run.Event.Said(added));
        }
    }

    private void end() {
        List<Pending> unfinished = List.copyOf(pending);
        pending.clear();
        for (Pending each : unfinished) {
            String line = steps.get(each.step).line();
            finishStep(each, Answer.refused("the recording ended during the command " + Excerpt.quote(line)));
        }
        judge(/* urgent= */ true);
        Scenario.Goal goal = scenario.goal();
        if (!goal.traceHash().isEmpty()) {
            compare(goal.traceHash());
            // The viewer has come to see this state.
            run.pause();
        }
        boolean isFile = scenario.mode() == Mode.SCRIPT || scenario.mode() == Mode.LESSON;
        if (isFile
                && goal.checks().isEmpty()
                && steps.stream().allMatch(step -> step.expect().isEmpty())) {
            fail("checks", "the scenario has neither a check nor an expect; add one");
        }
        synchronized (this) {
            endedAt = run.elapsed();
        }
    }

    private void compare(String recordedHash) {
        boolean same = run.traceHash().equals(recordedHash);
        String text = same
                ? "exactly the same as the recorded run up to this point"
                : "not the same as the recorded run: other commands were run during the replay, or another version of"
                        + " Starling recorded it";
        run.log().saw(new Observation.Obeyed(run.elapsed().toNanos(), "replay", same, text, /* givenUp= */ false));
        synchronized (this) {
            failuresAndNamedSteps.add(new Check("replay", new Verdict(same, text), NO_STEP));
            captions.add(new Caption(run.elapsed(), "The replay is " + text + "."));
        }
    }

    /** Evaluates the scenario's checks again, unless it has ended. */
    void judge(boolean urgent) {
        if (!isOver() && !scenario.goal().checks().isEmpty()) {
            judging.run(urgent, () -> {
                Map<String, Verdict> now = run.network().verdicts();
                synchronized (this) {
                    verdicts = now;
                }
            });
        }
    }

    private String fill(String caption) {
        return PLACEHOLDER
                .matcher(caption)
                .replaceAll(found -> Matcher.quoteReplacement(
                        String.valueOf(latestFields.getOrDefault(found.group(1), found.group()))));
    }

    /** Returns the captions of a step. Those of a finished step keep the values that they had then. */
    public synchronized Captions captionsOf(int index) {
        if (index < results.size()) {
            return results.get(index).captions();
        }
        Captions texts = (steps.isEmpty() ? scenario.steps() : steps).get(index).captions();
        return new Captions(fill(texts.say()), fill(texts.see()), texts.press(), texts.show());
    }

    /** Returns the number of finished steps of a script or a lesson. */
    public synchronized int done() {
        return results.size();
    }

    /** Returns whether the reader has run a command that is not the lesson's next step. */
    public synchronized boolean hasDeparted() {
        return departed;
    }

    public synchronized List<Caption> captions() {
        return List.copyOf(captions);
    }

    /** Returns the latest verdicts, which are final once the script is over. */
    public synchronized List<Check> checks() {
        List<Check> checks = new ArrayList<>();
        verdicts.forEach((name, verdict) -> checks.add(new Check(name, verdict, NO_STEP)));
        checks.addAll(failuresAndNamedSteps);
        return checks;
    }

    /** Returns whether the script is over and all checks have held. */
    public synchronized boolean held() {
        return isOver() && checks().stream().allMatch(check -> check.verdict.held());
    }

    /** Returns the time at which the scenario ended. A lesson that waits for its reader never ends. */
    public synchronized Optional<Duration> endedAt() {
        return Optional.ofNullable(endedAt);
    }

    public boolean isOver() {
        return endedAt().isPresent();
    }
}
