package dev.starling.lab.srp;

import dev.starling.config.SrpConfig;
import dev.starling.internal.core.util.Statistics;
import dev.starling.lab.experiment.Steps;
import java.time.Duration;
import java.util.List;

/**
 * Spreads one message in a network that needs more than two bootstrap nodes, after the peers have joined and settled.
 */
final class LargeNetworkExperiment {
    /** Each peer registers with two bootstrap nodes, so their tables are half full. */
    private static final int PEERS_A_SEED = 4096;

    private static final int ARRIVALS_A_SECOND = 500;
    private static final int SETTLING_S = 30;
    private static final int WAIT_S = 5;

    /**
     * The results of a run.
     *
     * @param inTime the fraction of subscribers that had the message within 2.5 s
     * @param reached the same fraction within 5 s
     * @param medianS the median delivery time
     */
    record Result(double inTime, double reached, double medianS) {}

    private LargeNetworkExperiment() {}

    static Result run(int peers, long seed, Steps progress) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(
                seed, SrpConfig.DEFAULT, Math.max(SimulatedSrpNetwork.SEEDS_KNOWN, Math.ceilDiv(peers, PEERS_A_SEED)));
        for (int i = 0; i < peers; i++) {
            progress.at("starting peers", i, peers);
            network.add(i % 2 == 0 ? SimulatedSrpNetwork.SUBSCRIBERS : SimulatedSrpNetwork.OTHERS);
            network.simulator.run(Duration.ofSeconds(1).dividedBy(ARRIVALS_A_SECOND));
        }
        for (int second = 0; second < SETTLING_S; second++) {
            progress.at("settling", second, SETTLING_S);
            network.run(1);
        }
        List<SimulatedSrpPeer> subscribers = network.subscribers();
        SpreadExperiment.Sent message = SpreadExperiment.Sent.by(network, network.pickRandom(subscribers));
        progress.at("spreading a message", 0, 1);
        network.run(WAIT_S);
        List<Double> delays = message.delaysS(subscribers, network.nowNs());
        return new Result(within(delays, 2.5), within(delays, WAIT_S), Statistics.median(delays, delay -> delay));
    }

    private static double within(List<Double> delays, double seconds) {
        return delays.stream().filter(delay -> delay <= seconds).count() / (double) delays.size();
    }
}
