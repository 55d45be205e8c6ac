package register;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A register that the unchanged MicroRaft replicates on its own threads. A request is {@link #GET} or a new value. */
public final class Server {
    public static final RpcMethod<String, String> REQUEST =
            RpcMethod.of("/register/1.0.0", RpcCodec.text(), RpcCodec.text());
    public static final String GET = "get";
    public static final String INITIAL_VALUE = "empty";

    /** The code of the error with which a server rejects a request that it has not executed. */
    public static final String NOT_LEADER = "not-leader";

    private static final RpcMethod<byte[], String> MESSAGE =
            RpcMethod.of("/microraft/1.0.0", RpcCodec.bytes(), RpcCodec.text());
    private static final RaftConfig CONFIG = RaftConfig.newBuilder()
            .setLeaderHeartbeatPeriodSecs(1)
            .setLeaderHeartbeatTimeoutSecs(4)
            .setCommitCountToTakeSnapshot(20)
            .setRaftNodeReportPublishPeriodSecs(3600)
            .build();

    private record Member(String getId) implements RaftEndpoint, Serializable {}

    private record RpcTransport(Peer peer) implements Transport {
        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            // Raft repeats what is lost.
            var unused = MESSAGE.callAsync(
                    peer, PeerId.parse(target.getId().toString()), Bytes.encode(message), Duration.ofSeconds(5));
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return true;
        }
    }

    private static final class Register implements StateMachine {
        private String value = INITIAL_VALUE;

        @Override
        public Object runOperation(long index, Object operation) {
            if (!operation.equals(GET)) {
                value = (String) operation;
            }
            return value;
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            chunks.accept(value);
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            value = (String) chunks.getFirst();
        }

        @Override
        public Object getNewTermOperation() {
            return GET;
        }
    }

    private Server() {}

    public static void start(Peer peer, List<PeerId> members, Path folder) throws IOException {
        FileStore store = FileStore.open(folder.resolve("raft"));
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId("register")
                .setConfig(CONFIG)
                .setStore(store)
                .setTransport(new RpcTransport(peer))
                .setStateMachine(new Register());
        store.restored()
                .ifPresentOrElse(
                        builder::setRestoredState,
                        () -> builder.setLocalEndpoint(member(peer.peerId()))
                                .setInitialGroupMembers(
                                        members.stream().map(Server::member).toList()));
        RaftNode raft = builder.build();
        raft.start().join();
        MESSAGE.serve(peer, members::contains, (message, call) -> {
            raft.handle(Bytes.decode(message, RaftMessage.class));
            return "";
        });
        REQUEST.serve(peer, caller -> true, (request, call) -> execute(raft, request));
    }

    private static RaftEndpoint member(PeerId id) {
        return new Member(id.toString());
    }

    private static String execute(RaftNode raft, String request) {
        if (!raft.getLocalEndpoint().equals(raft.getTerm().getLeaderEndpoint())) {
            throw new RpcException(NOT_LEADER, "ask another server");
        }
        CompletableFuture<Ordered<String>> result = request.equals(GET)
                ? raft.query(request, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                : raft.replicate(request);
        try {
            return result.get(2, TimeUnit.SECONDS).getResult();
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            throw new RpcException("unknown", "the request may or may not take effect");
        }
    }
}
