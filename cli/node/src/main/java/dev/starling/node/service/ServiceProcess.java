package dev.starling.node.service;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The control socket by which {@code up} shows that it runs as the user's service. A user has one service, so the socket's folder depends
 * on neither {@code STARLING_HOME} nor the identity. A process that the user has started has no such socket.
 */
public final class ServiceProcess implements AutoCloseable {
    /** Names that folder in the service's environment. */
    public static final String VARIABLE = "STARLING_RUNS_AS_SERVICE";

    private final Optional<ProfileProcess> process;

    public ServiceProcess(Map<String, String> environment, Consumer<String> warnings) {
        process = HomeFolder.variable(environment, VARIABLE)
                .map(folder -> new ProfileProcess(
                        new UserFolders(folder, folder), "starling up", RunningCommand.Rank.UP, List.of(), warnings));
    }

    /** Returns the folder of the service's socket and log, or throws with {@code STORAGE}. */
    public static Path folder(Map<String, String> environment) {
        Platform.Location usual = Platform.current().dataFolder();
        return HomeFolder.locate(environment, "XDG_DATA_HOME", usual)
                .orElseGet(() -> UserFolders.required(environment).data())
                .resolve("service.d");
    }

    public static Path log(Map<String, String> environment) {
        return folder(environment).resolve("up.log");
    }

    /**
     * Shows that the service is ready. Another call restores the socket if it has been deleted.
     *
     * @param stop begins an orderly shutdown; it must not block
     */
    public void publish(Runnable stop) {
        process.ifPresent(own -> {
            own.onStop(stop);
            own.publish();
        });
    }

    @Override
    public void close() {
        process.ifPresent(ProfileProcess::close);
    }
}
