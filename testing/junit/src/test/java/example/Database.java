package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** H2 keeps its open databases in a static field, so it needs fresh classes. {@code ThreadsTest} runs this in a JVM of its own. */
class Database {
    @SimulationTest(faults = FaultKind.OUTAGE)
    void a_database_of_h2_keeps_what_it_has_synced(Simulation simulation) {
        List<Integer> rows = new ArrayList<>();
        Node database = simulation.nodeWithFreshClasses("database", node -> rows.add(addRow(node)), "org.h2");
        simulation.runWithFaults(ofSeconds(1));
        database.crash(ofSeconds(1));
        simulation.eventually("the second start finds the row", ofMinutes(1), () -> rows.equals(List.of(1, 2)));
    }

    /** Leaves the database open, and returns its number of rows. */
    @SuppressWarnings("resource")
    private static int addRow(Node node) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:h2:" + node.folder() + "/data");
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS starts (number INT)");
            statement.execute("INSERT INTO starts VALUES (1)");
            statement.execute("CHECKPOINT SYNC");
            try (ResultSet count = statement.executeQuery("SELECT COUNT(*) FROM starts")) {
                assertThat(count.next()).isTrue();
                return count.getInt(1);
            }
        }
    }
}
