package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.live.PeersNetwork;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Run.Event;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Scenario.Mode;
import dev.starling.testbed.run.Script;
import dev.starling.testbed.run.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints the events and the result of a run, as text or as JSON. */
final class RunReporter {
    /** Who follows a run. */
    enum Audience {
        /** The command ends with the run. */
        BATCH,
        /** The run was started in the terminal, and takes typed commands. */
        TERMINAL,
        /** The page has started the run, and shows its steps and rounds. */
        PAGE
    }

    private static final int NAME_COLUMNS_MIN = 36;

    private final Shell shell;
    private final Console console;
    private final Scenario scenario;
    private final Protocol.Kind kind;
    private final Audience audience;
    private boolean started;

    RunReporter(Shell shell, Console console, Scenario scenario, Audience audience) {
        this.shell = shell;
        this.console = console;
        this.scenario = scenario;
        this.audience = audience;
        kind = scenario.setup().protocol().kind();
    }

    void print(Event event) {
        switch (event) {
            case Event.Started(Answer answer) -> printStart(answer);
            case Event _ when audience == Audience.PAGE -> {}
            case Event.Said(String text) -> text("\n" + text);
            case Event.RoundEnded(Answer round) -> print(round);
            case Event.StepEnded ended when scenario.mode() == Mode.TEST -> printTestStep(ended.answer());
            case Event.StepEnded ended -> printStep(ended);
        }
    }

    private void text(String line) {
        if (!console.json()) {
            console.out().lineNow(line);
        }
    }

    private void printStart(Answer answer) {
        started = answer.ok();
        if (!started && scenario.mode() == Mode.TEST) {
            console.note("not all peers were ready and linked in time; continuing with the other peers");
        }
        if (console.json() && (scenario.mode() == Mode.TEST || audience == Audience.PAGE)) {
            console.out().lineNow(new AnswerEvent(answer.event(), answer.fields()));
        } else if (audience == Audience.PAGE && !scenario.name().isEmpty()) {
            console.note(scenario.name() + ": " + scenario.about());
        } else if (audience != Audience.PAGE && !answer.text().isEmpty()) {
            text(answer.text());
        }
    }

    /** Prints the result of a command. A refusal goes to stderr. */
    void print(Answer answer) {
        if (answer.ok()) {
            answer.details().forEach(this::text);
            console.result(() -> new AnswerEvent(answer.event(), answer.fields()), answer::text);
        } else {
            console.note(List.of(answer.text().split("\n", -1)));
        }
    }

    /** The summary covers the default test of peers, except that a program which types commands sees the publication. */
    private void printTestStep(Answer answer) {
        boolean forProgram = console.json()
                && audience == Audience.TERMINAL
                && answer.event().equals("published");
        if (!answer.ok() || kind != Protocol.Kind.PEERS || forProgram) {
            print(answer);
        }
    }

    private void printStep(Event.StepEnded ended) {
        Answer answer = ended.answer();
        String line = ended.step().line();
        long atMs = ended.step().cue().time().toMillis();
        boolean replays = scenario.mode() == Mode.REPLAY;
        if (kind == Protocol.Kind.DEMO) {
            text("\n" + console.paint().strong("> " + line));
            answer.details().forEach(this::text);
            text("");
        }
        String prefix =
                kind == Protocol.Kind.PEERS ? String.format(Locale.ROOT, "%8.3f s  %-36s ", atMs / 1000.0, line) : "";
        String unmet = replays ? "" : ended.unmet();
        console.result(
                () -> new StepEvent(
                        kind == Protocol.Kind.OVERLAY && !replays ? "happened" : "step",
                        atMs,
                        line,
                        answer.ok(),
                        answer.text(),
                        kind == Protocol.Kind.OVERLAY ? Optional.of(answer.text()) : Optional.empty(),
                        answer.fields(),
                        unmet.isEmpty(),
                        unmet,
                        ended.captions().say(),
                        ended.captions().see()),
                () -> prefix
                        + answer.text()
                        + (unmet.isEmpty() ? "" : console.paint().bad("  " + unmet)));
    }

    /**
     * Prints the result of a run whose scenario has ended, and returns the exit code. It is for the thread that drives the run.
     *
     * @param otherProblems further reasons why the default test has failed
     */
    int end(Run run, List<String> otherProblems) {
        boolean succeeded = switch (scenario.mode()) {
            case TEST ->
                printStatus(run, audience == Audience.BATCH || !shell.outIsTerminal(), otherProblems) && started;
            case REPLAY -> printReplay(run);
            case SCRIPT, LESSON -> printChecks(run);
        };
        return succeeded ? ExitCode.DONE : ExitCode.FAILED;
    }

    /**
     * Prints the results so far, and returns whether they are ok. It is for the thread that drives the run.
     *
     * @param withPeers whether to print the table of the peers, which would push other lines off a terminal
     */
    boolean printStatus(Run run, boolean withPeers, List<String> otherProblems) {
        if (withPeers && !console.json() && run.network() instanceof PeersNetwork peers) {
            PeerTable.print(console, peers.job().table(), shell.outIsTerminal());
        }
        Network.Status status = run.network().status();
        List<String> problems = Stream.concat(status.problems().stream(), otherProblems.stream())
                .toList();
        console.result(
                () -> new StatusEvent(status.fields(), problems, problems.isEmpty()),
                () -> status.text() + ": " + painted(problems.isEmpty(), "ok", "not ok")
                        + (problems.isEmpty() ? "" : ": " + String.join("; ", problems)));
        return problems.isEmpty();
    }

    private boolean printChecks(Run run) {
        List<Script.Check> checks = run.script().checks();
        int width = checks.stream().mapToInt(check -> check.name().length()).reduce(NAME_COLUMNS_MIN, Math::max);
        for (Script.Check check : checks) {
            Verdict verdict = check.verdict();
            // A step has already printed its result.
            String detail = verdict.held() && check.step() >= 0 ? "" : verdict.detail();
            console.result(
                    () -> new CheckEvent(check.name(), verdict.held(), verdict.detail()),
                    () -> String.format(
                                    Locale.ROOT,
                                    "%-10s  %-" + width + "s %s",
                                    painted(verdict.held(), "passed", "failed"),
                                    check.name(),
                                    detail)
                            .stripTrailing());
        }
        boolean held = run.script().held();
        long lastedMs = run.elapsed().toMillis();
        String after =
                kind == Protocol.Kind.PEERS ? String.format(Locale.ROOT, " after %.1f s", lastedMs / 1000.0) : "";
        String start = started || !held
                ? ""
                : "; some peers or links were missing at the start, which this scenario allows (whole: false)";
        console.result(
                () -> new ScenarioSummaryEvent(
                        scenario.name(),
                        world(),
                        scenario.setup().seed(),
                        held,
                        started,
                        run.script().done(),
                        checks.size(),
                        run.network().totals(),
                        lastedMs,
                        run.traceHash()),
                () -> scenario.name() + ", " + world() + " world: "
                        + painted(held, "all checks passed", "some checks failed") + after + start);
        return held;
    }

    /** A simulated replay must be exact if its recording has an end. One on real sockets cannot be. */
    private boolean printReplay(Run run) {
        String recorded = scenario.goal().traceHash();
        boolean exact = !recorded.isEmpty() && run.script().held();
        String text;
        if (recorded.isEmpty()) {
            text = "done; there is nothing to compare it with: "
                    + (scenario.setup().simulated()
                            ? "the recording has no end"
                            : "runs on real sockets are not deterministic");
        } else {
            text = painted(exact, "exactly the same", "not the same") + ": " + run.traceHash()
                    + (exact
                            ? ""
                            : ", but the recording has " + recorded
                                    + "; only the version that recorded a run reproduces its datagrams");
        }
        console.result(
                () -> new ReplaySummaryEvent(
                        world(),
                        exact,
                        run.traceHash(),
                        run.elapsed().toMillis(),
                        run.network().totals()),
                () -> text);
        return exact || recorded.isEmpty();
    }

    private String world() {
        return scenario.setup().simulated() ? "simulated" : "real";
    }

    private String painted(boolean good, String yes, String no) {
        return good ? console.paint().good(yes) : console.paint().bad(no);
    }

    record AnswerEvent(String event, @Inline Map<String, Object> fields) implements JsonEvent {}

    /** A step of an overlay's scenario is the event {@code happened}, and has its answer also in {@code what}. */
    record StepEvent(
            String event,
            long atMs,
            @Name("do") String command,
            boolean ok,
            String answer,
            Optional<String> what,
            Map<String, Object> fields,
            boolean met,
            String unmet,
            String say,
            String see)
            implements JsonEvent {}

    record CheckEvent(String name, boolean held, String detail) implements JsonEvent {}

    @Name("summary")
    record StatusEvent(@Inline Record fields, List<String> problems, boolean ok) implements JsonEvent {}

    @Name("summary")
    record ScenarioSummaryEvent(
            String scenario,
            String world,
            long seed,
            boolean held,
            boolean started,
            int steps,
            int checks,
            @Inline Map<String, Object> totals,
            long lastedMs,
            String traceHash)
            implements JsonEvent {}

    @Name("summary")
    record ReplaySummaryEvent(
            String world,
            boolean exact,
            String traceHash,
            long lastedMs,
            @Inline Map<String, Object> totals) implements JsonEvent {}
}
