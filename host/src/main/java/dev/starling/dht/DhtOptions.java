package dev.starling.dht;

import dev.starling.config.KadConfig;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.libp2p.Validator;
import java.util.List;

/**
 * The options for {@link Dht#on(dev.starling.peer.Peer, DhtOptions)}, which select a DHT and configure this node's role
 * in it. Start with one of the static factory methods. Each setter modifies and returns this object.
 *
 * <p>This class is not thread-safe. Do not modify an instance after the peer has joined with it.
 */
public final class DhtOptions {
    /** The protocol id of the public IPFS DHT. */
    public static final String PUBLIC = KadCodec.PUBLIC_PROTOCOL;

    /** The protocol id of the DHT that IPFS nodes form in a local network. */
    public static final String LAN = "/ipfs/lan/kad/1.0.0";

    private static final String SUFFIX = "/kad/1.0.0";

    /** The Kademlia mode, which determines whether this node answers the requests of other nodes. */
    public enum Mode {
        /**
         * Server mode while this peer accepts unsolicited inbound connections, and client mode otherwise. In a DHT with
         * private addresses, it is enough that the peer listens. This is the default.
         */
        AUTO,
        /**
         * Client mode: the node sends queries but answers no requests, so other nodes do not add it to their routing
         * tables.
         */
        CLIENT,
        /** Server mode: the node answers requests, even if it may be unreachable for most nodes. */
        SERVER
    }

    private List<String> protocols = List.of(PUBLIC);
    private boolean privateAddresses;
    private Mode mode = Mode.AUTO;
    private Validators validators = Validators.DEFAULT;
    private KadConfig config = KadConfig.DEFAULT;

    private DhtOptions() {}

    /** Returns the default options, which select the public IPFS DHT. */
    public static DhtOptions publicIpfs() {
        return new DhtOptions();
    }

    /** Returns options for the IPFS LAN DHT, with private addresses allowed. */
    public static DhtOptions lan() {
        return new DhtOptions().privateAddresses(true).protocols(LAN);
    }

    /**
     * Returns options for a DHT on this machine or in the local network that uses either the public or the LAN protocol
     * id, with private addresses allowed. Use this for experiments and for local nodes of other implementations.
     */
    public static DhtOptions anyLocalDht() {
        return new DhtOptions().privateAddresses(true).protocols(PUBLIC, LAN);
    }

    /**
     * Returns options for an application-specific DHT with the protocol id {@code /PREFIX/kad/1.0.0}. It accepts only
     * public addresses unless {@link #privateAddresses} is set.
     *
     * @param prefix a prefix such as {@code /chat}; the leading slash is optional
     */
    public static DhtOptions forProtocolPrefix(String prefix) {
        return new DhtOptions().protocols((prefix.startsWith("/") ? "" : "/") + prefix + SUFFIX);
    }

    /**
     * Sets the protocol ids, most preferred first.
     *
     * @throws IllegalArgumentException if no id is given
     */
    public DhtOptions protocols(String... ids) {
        if (ids.length == 0) {
            throw new IllegalArgumentException("a DHT needs at least one protocol id, such as " + PUBLIC);
        }
        protocols = List.of(ids);
        return this;
    }

    /**
     * Sets whether this node accepts private and loopback addresses from other nodes, dials them and passes them on.
     * Leave this off in the public DHT, where such an address would point to an unrelated device in the local network.
     */
    public DhtOptions privateAddresses(boolean value) {
        privateAddresses = value;
        return this;
    }

    /** Sets the client or server mode. The default is {@link Mode#AUTO}. */
    public DhtOptions mode(Mode value) {
        mode = value;
        return this;
    }

    /**
     * Sets the validator for values whose keys start with {@code /NAMESPACE/}. Validators for {@code pk} and
     * {@code ipns} are built in. A validator runs on the host's event loop and must not block.
     */
    public DhtOptions validator(String namespace, Validator value) {
        validators = validators.with(namespace, value);
        return this;
    }

    /** Sets the Kademlia parameters and limits. The default is {@link KadConfig#DEFAULT}. */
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
