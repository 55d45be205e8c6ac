package dev.starling.internal.host.observe;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;

/**
 * A passive observer of one peer. It is called synchronously on the thread where an event happens, so calls may be
 * concurrent. It must not throw, wait, schedule a task, draw a random number, or consume or retain a buffer. A simulated
 * run is then the same with and without it.
 */
public interface PeerObserver {
    /** Called before the swarm handles an input. */
    void swarmInput(SwarmInput input);

    /** Called before an output of the swarm is performed. */
    void swarmOutput(SwarmOutput output);

    /** Called before a connection handles an input. */
    void connectionInput(Connection connection, ConnectionInput input);

    /** Called before an output of a connection is performed. */
    void connectionOutput(Connection connection, ConnectionOutput output);

    /** Called once when a connection ends, even if its handshake is incomplete. */
    void connectionEnded(Connection connection, String code, String reason);

    /** Called on the application's thread when its attempt to connect has failed. */
    void connectFailed(PeerException cause);

    /** Called when a stream has opened that an application's thread has requested. */
    void streamOpened(Connection connection, long stream, Thread opener);

    /** Called on the thread of a stream handler before the handler runs. */
    void handlerStarted(Connection connection, long stream);

    /** Called on the thread of a stream handler that has thrown an exception. */
    void handlerFailed(Exception cause);

    /** Called on the thread of a stream handler after the handler has ended in any way. */
    void handlerEnded();

    /** Called on the application's thread when it publishes a message in a topic. */
    void topicPublish(long token, String topic, Bytes message);

    /** Called before an output of the gossipsub router is performed. */
    void gossipOutput(GossipOutput output);

    /** Called when the peer reports a problem to its world. */
    void warning(String what, String why);

    /** Called once when the peer has closed or crashed. */
    void closed(String reason);
}
