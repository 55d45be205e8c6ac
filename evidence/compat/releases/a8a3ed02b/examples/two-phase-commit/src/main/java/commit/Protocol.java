package commit;

import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;

/** The remote procedures. Their messages are fields of text separated by spaces. */
final class Protocol {
    /** Sends a transaction's id and an amount to a bank, which votes {@code true} or {@code false}. */
    static final RpcMethod<String, String> PREPARE = method("prepare");
    /** Sends a transaction's id and its {@link Outcome} to a bank. */
    static final RpcMethod<String, String> DECIDE = method("decide");
    /** Sends a transaction's id to the coordinator, which returns its {@link Outcome}. */
    static final RpcMethod<String, String> INQUIRE = method("inquire");

    private Protocol() {}

    private static RpcMethod<String, String> method(String name) {
        return RpcMethod.of("/two-phase-commit/" + name + "/1.0.0", RpcCodec.text(), RpcCodec.text());
    }
}
