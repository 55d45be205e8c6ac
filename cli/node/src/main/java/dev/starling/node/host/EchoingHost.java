package dev.starling.node.host;

import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.control.ControlSocket;
import dev.starling.node.control.StreamBridge;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.util.List;

/** Stands in for {@code starling up} while the launcher trains an AOT cache that must not contain a host. Every stream is an echo. */
public final class EchoingHost implements AutoCloseable {
    private final RunningCommands running;
    private final ControlSocket socket;

    public EchoingHost(UserFolders folders) {
        running = new RunningCommands(folders);
        socket = ControlSocket.listen(running.ownSocket(), EchoingHost::echo);
        String name = String.valueOf(running.ownSocket().getFileName());
        running.publish(new RunningCommand(
                "training", "", RunningCommand.Rank.UP, true, List.of(), false, name, ControlProtocol.VERSION));
    }

    private static void echo(ControlChannel channel) {
        try (channel) {
            channel.receiveMessage();
            channel.send(Message.of(ControlProtocol.OK));
            StreamBridge.echo(channel);
        } catch (PeerException closed) {
            // The client has finished.
        }
    }

    @Override
    public void close() {
        socket.close();
        running.close();
    }
}
