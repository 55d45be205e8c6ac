package dev.starling.node.service;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.host.ControlClient;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.SshConfig;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Installs and removes the user's service. Service managers report success too readily, so the control socket decides. Methods throw
 * {@link PeerException} with a message for the user.
 */
public final class ServiceInstaller {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private final UserService service;
    private final ManagerCalls calls;
    private final Consumer<String> warnings;
    private final Path file;
    private final UserFolders serviceFolder;

    /** @param timeout the limit for each step */
    public ServiceInstaller(UserService service, Duration timeout, Consumer<String> warnings) {
        this.service = service;
        this.warnings = warnings;
        calls = new ManagerCalls(service.environment, timeout);
        file = service.file();
        Path folder = ServiceProcess.folder(service.environment);
        serviceFolder = new UserFolders(folder, folder);
    }

    /** Writes the service's file, unless the user has written the present one. */
    public void write(String content) {
        var _ = readOwn();
        serviceFolder.create(serviceFolder.data());
        try {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            StagedFile.replace(file, content.getBytes(service.charset()), StagedFile.Access.DEFAULT);
        } catch (IOException e) {
            throw storage("cannot write", e);
        }
    }

    /** Starts or restarts the service, and returns when a new process has responded on its control socket. */
    public void start() {
        try (ProfileProcess services = observe(serviceFolder);
                ProfileProcess profile = observe(UserFolders.required(service.environment))) {
            List<String> earlier = names(services);
            List<String> manual = new ArrayList<>(names(profile));
            manual.removeAll(earlier);
            stopInOrder(services);
            Path log = ServiceProcess.log(service.environment);
            Optional<String> logged = ServiceLog.lastLine(log);
            String problem = "it has not responded on its control socket in time";
            try {
                service.start(calls);
                if (calls.await(() -> hasNewProcess(services, earlier) || isBlocked(profile, manual))
                        && hasNewProcess(services, earlier)) {
                    return;
                }
            } catch (IOException e) {
                problem = e.getMessage() + "; run this command again in a login session";
            }
            if (isBlocked(profile, manual)) {
                problem = manual.getFirst() + " already runs for this profile; end it, and the service takes over";
            }
            throw new PeerException(
                    PeerException.Code.CLOSED,
                    "wrote " + file + ", but the service does not run, because " + problem + "; its log is in "
                            + service.describeLog()
                            + ServiceLog.lastLine(log)
                                    .filter(line -> !logged.equals(Optional.of(line)))
                                    .map(line -> ", and ends with: " + line)
                                    .orElse(""));
        }
    }

    private static boolean isBlocked(ProfileProcess profile, List<String> manual) {
        return !Collections.disjoint(manual, names(profile));
    }

    private static boolean hasNewProcess(ProfileProcess services, List<String> earlier) {
        return ups(services)
                .filter(up -> !earlier.contains(up.command()))
                .anyMatch(up -> ask(services, up, client -> client.status(RESPONSE_TIMEOUT)));
    }

    /** Stops and unregisters the service, and returns whether there was one. After a failure, the file stays for another attempt. */
    public boolean remove() {
        Optional<String> content = readOwn();
        // The file of an earlier release starts a process that looks like any other 'up' of the profile.
        boolean unmarked =
                content.filter(text -> !text.contains(ServiceProcess.VARIABLE)).isPresent();
        try (ProfileProcess services = observe(unmarked ? UserFolders.required(service.environment) : serviceFolder)) {
            if (content.isEmpty() && names(services).isEmpty() && !service.isRegistered(calls)) {
                return false;
            }
            stopInOrder(services);
            unregister(services);
            if (!calls.await(() -> names(services).isEmpty())) {
                throw new PeerException(
                        PeerException.Code.TIMEOUT,
                        String.join(", ", names(services))
                                + " still runs, so its tunnels are still open; end that process, and run this command again");
            }
            Files.deleteIfExists(file);
            inspectProfile();
            return true;
        } catch (IOException e) {
            throw storage("cannot remove", e);
        }
    }

    /** Names any other {@code up}. SSH must not use the ports that the killed service of an earlier release has left in its file. */
    private void inspectProfile() {
        UserFolders.of(service.environment).ifPresent(folders -> {
            try (ProfileProcess profile = observe(folders)) {
                names(profile)
                        .forEach(up -> warnings.accept(
                                up + " was not started by this service, so it still runs with its tunnels"));
                new SshConfig(folders)
                        .update(new WatchedContacts(service.environment, warnings).current(), service.environment);
            }
        });
    }

    private void unregister(ProfileProcess services) throws IOException {
        try {
            service.unregister(calls);
        } catch (IOException e) {
            if (service.isRegistered(calls)) {
                throw new PeerException(
                        PeerException.Code.BUSY,
                        "the service is still installed, because " + e.getMessage()
                                + names(services).stream()
                                        .map(up -> ", and " + up + " still runs")
                                        .collect(Collectors.joining())
                                + "; correct that, and run this command again",
                        e);
            }
            warnings.accept("the service manager has not confirmed the removal, because " + e.getMessage());
        }
    }

    private void stopInOrder(ProfileProcess services) {
        if (!service.sendsSigterm()) {
            for (RunningCommand up : ups(services).toList()) {
                if (ask(services, up, ControlClient::stop)) {
                    calls.await(() -> !names(services).contains(up.command()));
                }
            }
        }
    }

    private static boolean ask(ProfileProcess observer, RunningCommand up, Consumer<ControlClient> request) {
        Optional<ControlClient> client = observer.clientOf(up);
        try {
            client.ifPresent(request);
            return client.isPresent();
        } catch (PeerException endedOrSuspended) {
            return false;
        }
    }

    private ProfileProcess observe(UserFolders folders) {
        return new ProfileProcess(folders, "starling service", RunningCommand.Rank.CLIENT, List.of(), warnings);
    }

    private static Stream<RunningCommand> ups(ProfileProcess observer) {
        return observer.others().stream().filter(other -> other.rank() == RunningCommand.Rank.UP);
    }

    /** Each name contains a process id. */
    private static List<String> names(ProfileProcess observer) {
        return ups(observer).map(RunningCommand::command).toList();
    }

    private Optional<String> readOwn() {
        try {
            if (!FileTrees.exists(file)) {
                return Optional.empty();
            }
            String content = new String(Files.readAllBytes(file), service.charset());
            if (!content.contains(UserService.MARK)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        file + " was not written by this command, so it stays as it is; move it away first");
            }
            return Optional.of(content);
        } catch (IOException e) {
            throw storage("cannot read", e);
        }
    }

    private PeerException storage(String action, IOException cause) {
        return new PeerException(
                PeerException.Code.STORAGE, action + " " + file + ": " + FileProblems.text(cause), cause);
    }
}
