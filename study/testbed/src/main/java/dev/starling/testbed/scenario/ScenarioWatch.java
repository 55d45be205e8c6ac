package dev.starling.testbed.scenario;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.check.Checker;
import dev.starling.testbed.check.Checks;
import dev.starling.testbed.check.Ending;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.observe.ObservationLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Feeds the observations of a run to a scenario's checkers. It must be created before the peers start. */
public final class ScenarioWatch {
    private final ObservationLog log;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();

    /** Creates the checkers and subscribes them to the log. */
    public ScenarioWatch(Scenario scenario, ObservationLog log) {
        this.log = log;
        scenario.checks().forEach((name, value) -> checkers.put(name, Checks.of(name, value)));
        log.follow(observation -> checkers.values().forEach(checker -> checker.saw(observation)));
    }

    /** Returns the verdicts as if the run ended now. */
    public Map<String, Verdict> verdicts(Duration elapsed, MainJob job) {
        Ending ending = new Ending(elapsed.toNanos(), job.numbers(), job.links(), job.summary());
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        synchronized (log) {
            checkers.forEach((name, checker) -> verdicts.put(name, checker.verdict(ending)));
        }
        return verdicts;
    }
}
