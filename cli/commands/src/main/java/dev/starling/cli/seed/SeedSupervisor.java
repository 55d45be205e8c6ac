package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.operations.LogLevel;
import dev.starling.cli.operations.NodeLog;
import dev.starling.cli.operations.RefusalLog;
import dev.starling.cli.session.DrainOptions;
import dev.starling.core.Endpoint;
import dev.starling.internal.http.site.MonitoringServer;
import dev.starling.node.monitoring.MonitoringEndpoints;
import dev.starling.node.monitoring.Scrape;
import dev.starling.node.monitoring.ServiceNotifier;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.ParameterException;

/** Runs a seed as a service: it serves metrics and health checks, notifies systemd, and applies reloads. */
final class SeedSupervisor implements AutoCloseable {
    private static final Duration REFUSAL_INTERVAL = Duration.ofSeconds(10);
    private static final String LOGGER = "seed";

    /**
     * The current content of the configuration file.
     *
     * @param needRestart the keys that differ from those at the start, and that a reload cannot apply
     */
    record Reloaded(ServiceSettings settings, List<String> needRestart) {}

    final RefusalLog refusals;
    final SeedMetrics metrics;
    final LiveSettings settings;
    private final Shell shell;
    private final NodeLog log;
    private final ServiceNotifier notifier;
    private final MonitoringEndpoints endpoints;
    private final Optional<MonitoringServer> server;
    private final Optional<Endpoint> monitoring;

    /** Starts the monitoring server if there is an address for it, so that it also answers while the seed starts. */
    SeedSupervisor(Shell shell, NodeLog log, Optional<Endpoint> address, ServiceSettings initial) {
        this.shell = shell;
        this.log = log;
        refusals = new RefusalLog(log);
        metrics = new SeedMetrics(log);
        settings = new LiveSettings(initial, shell.environment(), text -> log.log(LogLevel.WARN, LOGGER, text));
        notifier = new ServiceNotifier(shell.environment(), message -> log.log(LogLevel.WARN, "systemd", message));
        endpoints = new MonitoringEndpoints(message -> log.log(LogLevel.ERROR, "metrics", message));
        server = address.map(this::startMonitoring);
        monitoring = server.map(open -> new Endpoint(address.orElseThrow().ip(), open.port()));
        monitoring
                .filter(at -> !at.ip().isLoopback()
                        && (at.ip().isWildcard() || !at.ip().isPrivate()))
                .ifPresent(at -> log.log(
                        LogLevel.WARN,
                        LOGGER,
                        "the metrics on " + at + " have no authentication; restrict that port with a firewall, or use"
                                + " --metrics 127.0.0.1:" + at.port()));
    }

    /** Returns the bound address of the monitoring server. */
    Optional<Endpoint> monitoring() {
        return monitoring;
    }

    /** Makes SIGHUP reload a configuration file. */
    void reloadOnHangup(CliCommand seed, Path file, Supplier<Reloaded> reader, RunningServices services) {
        if (!shell.worlds().hangupTo(() -> reload(seed, file, reader, services))) {
            log.log(
                    LogLevel.WARN,
                    LOGGER,
                    "this process cannot receive SIGHUP, as under nohup or on Windows; restart it to apply changes to "
                            + file);
        }
    }

    /** Each signal arrives on its own thread. */
    private synchronized void reload(CliCommand seed, Path file, Supplier<Reloaded> reader, RunningServices services) {
        notifier.reloading();
        try {
            Reloaded next = reader.get();
            settings.reload(next.settings(), services::configure);
            log.configure(next.settings().logLevel(), next.settings().logFormat());
            if (!next.needRestart().isEmpty()) {
                String keys = String.join(",", next.needRestart());
                log.log(LogLevel.WARN, LOGGER, "restart the seed to apply these settings", "settings", keys);
            }
            metrics.reloads.incrementAndGet();
            log.log(LogLevel.INFO, LOGGER, "reloaded the configuration", "file", file.toString());
        } catch (CommandFailed | ParameterException | PeerException invalid) {
            settings.narrow(NamedClients.read(seed, file), services::configure);
            metrics.failedReloads.incrementAndGet();
            log.log(
                    LogLevel.ERROR,
                    LOGGER,
                    "cannot reload the configuration, so the previous settings remain, except that clients which"
                            + " its allow-lists no longer name are refused; correct the file and reload again",
                    "file",
                    file.toString(),
                    "error",
                    String.valueOf(invalid.getMessage()));
        } finally {
            notifier.ready();
        }
    }

    /** Lets the monitoring server report the seed as ready. */
    void monitor(RunningServices services) {
        endpoints.ready(new MonitoringEndpoints.Source() {
            @Override
            public List<String> stalledLoops() {
                return services.stalledLoops();
            }

            @Override
            public List<String> collect(Scrape scrape) {
                return metrics.collect(services, scrape);
            }
        });
    }

    /** Reports the seed as ready to systemd, and blocks until a stop is requested. */
    void run(RunningServices services, StopSignal stop) {
        notifier.ready();
        notifier.watchdogInterval()
                .ifPresent(interval ->
                        Thread.ofVirtual().name("watchdog").start(() -> feedWatchdog(services, stop, interval)));
        long pollsInInterval = REFUSAL_INTERVAL.dividedBy(WatchedContacts.POLL_INTERVAL);
        for (long polls = 1; !stop.within(WatchedContacts.POLL_INTERVAL); polls++) {
            settings.followContacts(services::configure);
            if (polls % pollsInInterval == 0) {
                refusals.endInterval();
            }
        }
        endpoints.stopping();
        notifier.stopping();
        refusals.endInterval();
        log.log(LogLevel.INFO, LOGGER, "stopping");
    }

    /** Runs a drain, during which a removed contact still loses its access. */
    void drain(RunningServices services, Runnable drain) {
        DrainOptions.whilePolling(
                WatchedContacts.POLL_INTERVAL, () -> settings.followContacts(services::configure), drain);
    }

    /** Only a healthy seed resets the watchdog, so that systemd restarts one whose event loop has stalled. */
    private void feedWatchdog(RunningServices services, StopSignal stop, Duration interval) {
        do {
            List<String> stalled;
            try {
                stalled = services.stalledLoops();
            } catch (PeerException closed) {
                // The peer has closed during this check, so the seed is about to exit.
                return;
            }
            if (stalled.isEmpty()) {
                notifier.alive();
            } else if (!stop.within(Duration.ZERO)) {
                log.log(LogLevel.ERROR, LOGGER, MonitoringEndpoints.describe(stalled));
            }
        } while (!stop.within(interval));
    }

    @Override
    public void close() {
        server.ifPresent(MonitoringServer::close);
    }

    private MonitoringServer startMonitoring(Endpoint at) {
        try {
            return MonitoringServer.open(at.ip().toString(), at.port(), endpoints);
        } catch (IOException e) {
            throw new CommandFailed("cannot serve metrics on " + at.ip() + ", port " + at.port() + ": " + e.getMessage()
                    + "; give --metrics an address of this machine and a free port");
        }
    }
}
