package dev.starling.filesharing.transfer;

import dev.starling.internal.host.runner.ByteLink;

/** Obtains a connection to the source of a file, by dialing it or by requesting a push. */
public interface SourceConnector {
    /** The party that needs the connection. */
    interface Caller {
        /** Returns the connection's handler. {@code called} is true if the source has opened it. */
        ByteLink.Handler handler(boolean called);

        /** Reports that there will be no connection, with a human-readable reason. */
        void unreachable(String why);
    }

    /** Obtains a connection or reports the failure, exactly once. */
    void connect(Caller caller);
}
