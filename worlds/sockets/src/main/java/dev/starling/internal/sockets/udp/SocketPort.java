package dev.starling.internal.sockets.udp;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import org.jspecify.annotations.Nullable;

/** A UDP port of the real world, which has one socket or several. */
public interface SocketPort extends UdpPort {
    /** Returns the socket that sends from a local address, or the one that lets the system choose if that is null. */
    ChannelPort socketFor(@Nullable IpAddress from);
}
