package dev.starling.sockets;

import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.Set;

/** The option methods of a socket that has no {@link SocketImpl}, and therefore no file descriptor. */
abstract class ConfigurableSocket extends Socket {
    final SocketSettings settings = new SocketSettings();
    private volatile boolean oobInline;

    ConfigurableSocket() throws SocketException {
        super((SocketImpl) null);
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        checkOpen();
        settings.timeoutMs(timeoutMs);
    }

    @Override
    public int getSoTimeout() throws SocketException {
        checkOpen();
        return settings.timeoutMs();
    }

    @Override
    public <T> Socket setOption(SocketOption<T> option, T value) throws SocketException {
        set(option, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws SocketException {
        return get(option);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return SocketSettings.supported();
    }

    @Override
    public void setReuseAddress(boolean on) throws SocketException {
        set(StandardSocketOptions.SO_REUSEADDR, on);
    }

    @Override
    public boolean getReuseAddress() throws SocketException {
        return get(StandardSocketOptions.SO_REUSEADDR);
    }

    @Override
    public void setReceiveBufferSize(int bytes) throws SocketException {
        set(StandardSocketOptions.SO_RCVBUF, bytes);
    }

    @Override
    public int getReceiveBufferSize() throws SocketException {
        return get(StandardSocketOptions.SO_RCVBUF);
    }

    @Override
    public void setSendBufferSize(int bytes) throws SocketException {
        set(StandardSocketOptions.SO_SNDBUF, bytes);
    }

    @Override
    public int getSendBufferSize() throws SocketException {
        return get(StandardSocketOptions.SO_SNDBUF);
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        set(StandardSocketOptions.TCP_NODELAY, on);
    }

    @Override
    public boolean getTcpNoDelay() throws SocketException {
        return get(StandardSocketOptions.TCP_NODELAY);
    }

    @Override
    public void setKeepAlive(boolean on) throws SocketException {
        set(StandardSocketOptions.SO_KEEPALIVE, on);
    }

    @Override
    public boolean getKeepAlive() throws SocketException {
        return get(StandardSocketOptions.SO_KEEPALIVE);
    }

    @Override
    public void setTrafficClass(int trafficClass) throws SocketException {
        set(StandardSocketOptions.IP_TOS, trafficClass);
    }

    @Override
    public int getTrafficClass() throws SocketException {
        return get(StandardSocketOptions.IP_TOS);
    }

    @Override
    public void setSoLinger(boolean on, int seconds) throws SocketException {
        set(StandardSocketOptions.SO_LINGER, on ? seconds : -1);
    }

    @Override
    public int getSoLinger() throws SocketException {
        return get(StandardSocketOptions.SO_LINGER);
    }

    @Override
    public void setOOBInline(boolean on) throws SocketException {
        checkOpen();
        oobInline = on;
    }

    @Override
    public boolean getOOBInline() throws SocketException {
        checkOpen();
        return oobInline;
    }

    @Override
    public void sendUrgentData(int data) throws SocketException {
        throw new SocketException("a socket over a stream does not support urgent data");
    }

    private <T> void set(SocketOption<T> option, T value) throws SocketException {
        checkOpen();
        settings.set(option, value);
    }

    private <T> T get(SocketOption<T> option) throws SocketException {
        checkOpen();
        return settings.get(option);
    }

    final void checkOpen() throws SocketException {
        if (isClosed()) {
            throw SocketExceptions.closed();
        }
    }
}
