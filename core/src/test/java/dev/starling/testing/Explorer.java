package dev.starling.testing;

import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Explores all schedules of a small system of deterministic state machines, breadth first, so that a counterexample is as short
 * as possible. Machines cannot be copied, so each state is rebuilt by replaying its schedule. Two schedules reach the same state
 * if every actor has taken the same steps in the same order, and only one of them is continued.
 */
public final class Explorer {
    /** A system under exploration. Each new instance must start in the same state. */
    public interface Model {
        /** Returns all steps that are possible now, in a deterministic order. */
        List<Step> steps();

        /** Loses all messages in flight, lets the system finish, and asserts its properties. This is called for every state. */
        void finishAndCheck();
    }

    /**
     * One possible step.
     *
     * @param actor the only machine whose state the step changes
     * @param name identifies everything that the actor observes in this step, such as the message and the time
     */
    public record Step(String actor, String name, Runnable action) {}

    /**
     * The size of an exploration.
     *
     * @param states the number of states that were checked
     * @param schedules the number of schedules that lead to those states
     * @param exhausted whether all schedules ended within the bound
     */
    public record Result(long states, long schedules, boolean exhausted) {}

    private record State(List<Integer> choices, long schedules) {
        State after(int choice) {
            List<Integer> longer = new ArrayList<>(choices);
            longer.add(choice);
            return new State(longer, schedules);
        }

        State merge(State other) {
            return new State(choices, Math.addExact(schedules, other.schedules));
        }
    }

    private Explorer() {}

    /**
     * Checks every state that at most {@code stepsMax} steps can reach.
     *
     * @throws AssertionError with the schedule, if a check fails or a machine throws
     */
    public static Result explore(int stepsMax, Supplier<Model> models) {
        long states = 0;
        long schedules = 0;
        List<State> level = List.of(new State(List.of(), 1));
        for (int depth = 0; depth <= stepsMax && !level.isEmpty(); depth++) {
            Map<String, State> next = new LinkedHashMap<>();
            for (State state : level) {
                // Replays repeat the same signatures and key agreements.
                SimulationScope.run(() -> visit(models.get(), state, next));
                states++;
                schedules = Math.addExact(schedules, state.schedules);
            }
            level = List.copyOf(next.values());
        }
        return new Result(states, schedules, level.isEmpty());
    }

    private static void visit(Model model, State state, Map<String, State> next) {
        List<Step> taken = new ArrayList<>();
        try {
            for (int choice : state.choices) {
                taken.add(model.steps().get(choice));
                taken.getLast().action.run();
            }
            List<Step> possible = model.steps();
            for (int choice = 0; choice < possible.size(); choice++) {
                next.merge(histories(taken, possible.get(choice)), state.after(choice), State::merge);
            }
            model.finishAndCheck();
        } catch (AssertionError | RuntimeException failure) {
            StringBuilder message = new StringBuilder("this schedule of " + taken.size() + " steps fails:\n");
            taken.forEach(step -> message.append("  " + step.actor + " " + step.name + "\n"));
            throw new AssertionError(message.append(failure.getMessage()).toString(), failure);
        }
    }

    private static String histories(List<Step> taken, Step last) {
        Map<String, List<String>> byActor = new TreeMap<>();
        for (Step step : taken) {
            byActor.computeIfAbsent(step.actor, actor -> new ArrayList<>()).add(step.name);
        }
        byActor.computeIfAbsent(last.actor, actor -> new ArrayList<>()).add(last.name);
        return byActor.toString();
    }
}
