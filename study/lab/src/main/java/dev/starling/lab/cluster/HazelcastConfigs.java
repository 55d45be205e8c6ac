package dev.starling.lab.cluster;

import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.client.config.ClientConnectionStrategyConfig;
import com.hazelcast.config.AutoDetectionConfig;
import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.SerializationConfig;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * Builds Hazelcast configurations that contact only the given addresses. By default, a member would send usage data to
 * the vendor and discover other members by multicast and through the APIs of several cloud providers.
 */
final class HazelcastConfigs {
    /** The cluster name, which separates this cluster from other Hazelcast clusters on the same machines. */
    private static final String NAME = "starling-lab";
    /** The name of the executor on which a member executes runs. */
    static final String RUNS = "runs";

    private static final int CONNECT_MS = 5_000;
    /** The time for which a client retries the addresses when no member responds. */
    private static final int RETRY_MS = 1_000;

    static {
        // This must be set before any configuration is created. The commands report important events themselves.
        if (System.getProperty("hazelcast.logging.type") == null) {
            System.setProperty("hazelcast.logging.type", "none");
        }
    }

    private HazelcastConfigs() {}

    static Config member(Endpoint listen, List<String> others, int threads) {
        Config config = new Config().setClusterName(NAME);
        config.setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty(
                        "hazelcast.prefer.ipv4.stack",
                        String.valueOf(listen.ip().v4()))
                .setProperty("hazelcast.shutdownhook.enabled", "false")
                // Join running members without delay.
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                // The cluster stores no data, so it needs neither partitioning nor monitoring.
                .setProperty("hazelcast.partition.count", "1")
                .setProperty("hazelcast.health.monitoring.level", "OFF")
                .setProperty("hazelcast.slow.operation.detector.enabled", "false");
        config.getMetricsConfig().setEnabled(false);
        config.getJetConfig().setEnabled(false);
        config.getExecutorConfig(RUNS).setPoolSize(threads).setStatisticsEnabled(false);
        NetworkConfig network = config.getNetworkConfig();
        network.setPort(listen.port()).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(listen.ip().toString());
        JoinConfig join = network.getJoin();
        join.setAutoDetectionConfig(new AutoDetectionConfig().setEnabled(false));
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(others);
        restrictSerialization(config.getSerializationConfig());
        return config;
    }

    static ClientConfig client(List<String> members) {
        ClientConfig config = new ClientConfig().setClusterName(NAME);
        config.setProperty("hazelcast.client.statistics.enabled", "false");
        config.getMetricsConfig().setEnabled(false);
        config.getNetworkConfig()
                .setAddresses(members)
                .setAutoDetectionConfig(new AutoDetectionConfig().setEnabled(false))
                .setConnectionTimeout(CONNECT_MS);
        // Do not wait for a lost member: its runs are reassigned.
        config.getConnectionStrategyConfig()
                .setReconnectMode(ClientConnectionStrategyConfig.ReconnectMode.ASYNC)
                .getConnectionRetryConfig()
                .setClusterConnectTimeoutMillis(RETRY_MS);
        restrictSerialization(config.getSerializationConfig());
        return config;
    }

    /**
     * Registers {@link TaskFactory} for the tasks, and restricts Java deserialization to the classes of Hazelcast, the
     * JDK and this package.
     */
    private static void restrictSerialization(SerializationConfig config) {
        config.addDataSerializableFactory(TaskFactory.ID, new TaskFactory());
        config.setJavaSerializationFilterConfig(new JavaSerializationFilterConfig()
                .setWhitelist(new ClassFilter().addPrefixes("dev.starling.lab.cluster.")));
    }
}
