package dev.starling.cli.session;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets {@code starling status} describe the host of {@code expose} or {@code up}. */
public final class HostStatusServer {
    private HostStatusServer() {}

    /**
     * Answers on the profile's control socket, which does not depend on the environment, and on the user's status socket.
     *
     * @param name the value of the field {@code command}
     * @param details adds the contacts, the tunnels and the problems
     */
    public static CommandEnvironment.StatusRegistration start(
            Shell shell,
            HostSettings settings,
            ProfileSession session,
            String name,
            ListeningHost host,
            Consumer<JsonLine> details) {
        PeerStatusLine line = new PeerStatusLine(name, host.world(), host.peer());
        Supplier<String> complete = () -> {
            JsonLine json = line.json();
            details.accept(json);
            return json.end();
        };
        session.process().ifPresent(process -> process.showStatus(() -> List.of(complete.get())));
        return shell.worlds()
                .serveStatus(
                        shell.environment(),
                        settings.state(),
                        () -> session.process()
                                        .filter(process -> process.problem().isEmpty())
                                        .isPresent()
                                ? line.text()
                                : complete.get());
    }
}
