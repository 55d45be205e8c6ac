package dev.starling.dht;

import dev.starling.kad.KadConfig;
import dev.starling.kad.value.Validator;
import dev.starling.kad.value.Validators;
import java.util.List;

/** Which network a peer joins, and how. */
public final class DhtOptions {
    /** The network of IPFS. */
    public static final String PUBLIC = "/ipfs/kad/1.0.0";

    /** The one that the same peers form in a local network. */
    public static final String LAN = "/ipfs/lan/kad/1.0.0";

    private static final String SUFFIX = "/kad/1.0.0";

    /** Whether others can ask this peer. */
    public enum Mode {
        /** A server while strangers reach this peer, or in a network with private addresses, while it listens. */
        AUTO,
        /** Asks and is never asked. */
        CLIENT,
        /** Is asked, whoever may reach it. */
        SERVER
    }

    private List<String> protocols = List.of(PUBLIC);
    private boolean privateAddresses;
    private Mode mode = Mode.AUTO;
    private Validators validators = Validators.DEFAULT;
    private KadConfig config = KadConfig.DEFAULT;

    private DhtOptions() {}

    /** The public network. */
    public static DhtOptions open() {
        return new DhtOptions();
    }

    /** The local network's, with private addresses. */
    public static DhtOptions lan() {
        return new DhtOptions().privateAddresses(true).protocols(LAN);
    }

    /** Whatever network there is on this machine or in this home, by the id of either: for trials, and for peers of other programs. */
    public static DhtOptions nearby() {
        return new DhtOptions().privateAddresses(true).protocols(PUBLIC, LAN);
    }

    /**
     * A network of one's own, by the protocol {@code /PREFIX/kad/1.0.0}.
     *
     * @param prefix such as {@code /chat}
     */
    public static DhtOptions of(String prefix) {
        return new DhtOptions().protocols((prefix.startsWith("/") ? "" : "/") + prefix + SUFFIX);
    }

    /** The protocol's ids, preferred first. */
    public DhtOptions protocols(String... ids) {
        if (ids.length == 0) {
            throw new IllegalArgumentException("a network has a protocol, such as " + PUBLIC);
        }
        protocols = List.of(ids);
        return this;
    }

    /**
     * Whether addresses of private networks and of this machine are taken from others, dialed and passed on. Off in the public network,
     * where they lead to somebody else's printer.
     */
    public DhtOptions privateAddresses(boolean value) {
        privateAddresses = value;
        return this;
    }

    public DhtOptions mode(Mode value) {
        mode = value;
        return this;
    }

    /** Says which values may stand under {@code /NAMESPACE/…}; {@code pk} and {@code ipns} are known. */
    public DhtOptions validator(String namespace, Validator value) {
        validators = validators.with(namespace, value);
        return this;
    }

    /** Other numbers. */
    public DhtOptions config(KadConfig value) {
        config = value;
        return this;
    }

    List<String> protocols() {
        return protocols;
    }

    boolean withPrivateAddresses() {
        return privateAddresses;
    }

    Mode mode() {
        return mode;
    }

    Validators validators() {
        return validators;
    }

    KadConfig config() {
        return config;
    }
}
