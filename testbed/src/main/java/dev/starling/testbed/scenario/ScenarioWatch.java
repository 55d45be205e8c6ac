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

/** Watches over what has to hold in a scenario, from before its peers begin. */
public final class ScenarioWatch {
    private final ObservationLog log;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();

    /** Follows the log from now on. */
    public ScenarioWatch(Scenario scenario, ObservationLog log) {
        this.log = log;
        scenario.checks().forEach((name, value) -> checkers.put(name, Checks.of(name, value)));
        log.follow(observation -> checkers.values().forEach(checker -> checker.saw(observation)));
    }

    /** What would be said if it ended now. */
    public Map<String, Verdict> verdicts(Duration elapsed, MainJob job) {
        Ending ending = new Ending(elapsed.toNanos(), job.numbers(), job.links(), job.summary());
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        synchronized (log) {
            checkers.forEach((name, checker) -> verdicts.put(name, checker.verdict(ending)));
        }
        return verdicts;
    }
}
