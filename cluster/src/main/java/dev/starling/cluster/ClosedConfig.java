package dev.starling.cluster;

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
 * Hazelcast as it is used here: it speaks with the addresses that it is given and with nobody else. As it comes, a member would tell its makers
 * that it runs, look for others by multicast, and ask the services of several clouds for them.
 */
final class ClosedConfig {
    /** Others may have a Hazelcast cluster of their own on these machines. */
    private static final String NAME = "starling-lab";
    /** The member's threads that do runs. */
    static final String RUNS = "runs";

    private static final int CONNECT_MS = 5_000;
    /** For so long a client goes through the addresses again where nobody answers. */
    private static final int AGAIN_MS = 1_000;

    static {
        // Said before there is a configuration; what matters the commands say themselves.
        if (System.getProperty("hazelcast.logging.type") == null) {
            System.setProperty("hazelcast.logging.type", "none");
        }
    }

    private ClosedConfig() {}

    static Config member(Endpoint listen, List<String> others, int threads) {
        Config config = new Config().setClusterName(NAME);
        config.setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty(
                        "hazelcast.prefer.ipv4.stack",
                        String.valueOf(listen.ip().v4()))
                .setProperty("hazelcast.shutdownhook.enabled", "false")
                // Whoever is there is joined at once.
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                // No data lies here, so there is nothing to divide or to watch.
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
        tasksOnly(config.getSerializationConfig());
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
        // A member that has gone is not waited for: its runs go to others.
        config.getConnectionStrategyConfig()
                .setReconnectMode(ClientConnectionStrategyConfig.ReconnectMode.ASYNC)
                .getConnectionRetryConfig()
                .setClusterConnectTimeoutMillis(AGAIN_MS);
        tasksOnly(config.getSerializationConfig());
        return config;
    }

    /** What travels is made by {@link TaskFactory}; of Java's own serialization only Hazelcast's and the JDK's classes are read. */
    private static void tasksOnly(SerializationConfig config) {
        config.addDataSerializableFactory(TaskFactory.ID, new TaskFactory());
        config.setJavaSerializationFilterConfig(new JavaSerializationFilterConfig()
                .setWhitelist(new ClassFilter().addPrefixes("dev.starling.cluster.")));
    }
}
