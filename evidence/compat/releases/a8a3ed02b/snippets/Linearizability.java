// Compiled only, from docs/reference/linearizability.md
import dev.starling.junit.Node;
import dev.starling.junit.OperationHistory;
import dev.starling.junit.Simulation;
import java.util.function.Supplier;

public class Linearizability {
    void record(Simulation simulation, Node node, Supplier<Integer> client) {
        OperationHistory<String, Integer> history = OperationHistory.linearizable(simulation, "the counter", 0, (value, input) ->
                input.equals("add") ? new OperationHistory.Step<>(value + 1, value + 1) : new OperationHistory.Step<>(value, value));
        OperationHistory.Call<Integer> call = history.begin(node.name(), "get");
        call.complete(client.get());
    }
}
