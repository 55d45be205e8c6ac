package raft;

import static java.lang.Integer.parseInt;

import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.List;

/** The remote procedures and their messages, which are fields of text separated by spaces. */
final class Messages {
    static final RpcMethod<String, String> VOTE = method("vote");
    static final RpcMethod<String, String> APPEND = method("append");
    /** Takes a command of the {@link Counter}, and returns its result or {@link #RETRY}. */
    static final RpcMethod<String, String> CLIENT = method("client");

    static final String RETRY = "retry";

    private Messages() {}

    private static RpcMethod<String, String> method(String name) {
        return RpcMethod.of("/raft/" + name + "/1.0.0", RpcCodec.text(), RpcCodec.text());
    }

    record Entry(int term, String command) {
        String encode() {
            return term + " " + command;
        }
    }

    record VoteRequest(int term, int lastLogIndex, int lastLogTerm) {
        static VoteRequest decode(String text) {
            String[] fields = text.split(" ");
            return new VoteRequest(parseInt(fields[0]), parseInt(fields[1]), parseInt(fields[2]));
        }

        String encode() {
            return term + " " + lastLogIndex + " " + lastLogTerm;
        }
    }

    record VoteResponse(int term, boolean granted) {
        static VoteResponse decode(String text) {
            String[] fields = text.split(" ");
            return new VoteResponse(parseInt(fields[0]), fields[1].equals("yes"));
        }

        String encode() {
            return term + (granted ? " yes" : " no");
        }
    }

    record AppendRequest(int term, int prevLogIndex, int prevLogTerm, int leaderCommit, List<Entry> entries) {
        static AppendRequest decode(String text) {
            String[] fields = text.split(" ");
            List<Entry> entries = new ArrayList<>();
            for (int i = 4; i < fields.length; i += 2) {
                entries.add(new Entry(parseInt(fields[i]), fields[i + 1]));
            }
            return new AppendRequest(
                    parseInt(fields[0]), parseInt(fields[1]), parseInt(fields[2]), parseInt(fields[3]), entries);
        }

        String encode() {
            StringBuilder text = new StringBuilder(term + " " + prevLogIndex + " " + prevLogTerm + " " + leaderCommit);
            entries.forEach(entry -> text.append(' ').append(entry.encode()));
            return text.toString();
        }
    }

    /** Only a refusal transmits the follower's commit index, after which the leader continues. */
    record AppendResponse(int term, boolean success, int commitIndex) {
        static AppendResponse decode(String text) {
            String[] fields = text.split(" ");
            boolean success = fields[1].equals("yes");
            return new AppendResponse(parseInt(fields[0]), success, success ? 0 : parseInt(fields[2]));
        }

        String encode() {
            return term + (success ? " yes" : " no " + commitIndex);
        }
    }
}
