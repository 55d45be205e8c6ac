package dev.starling.peer.link;

/** Whoever serves conversations in texts. Whoever has the connections hands in what comes. Safe to use from any thread. */
public interface TextServer {
    /** Somebody has connected. */
    Visit enter(Visitor visitor);

    /** Somebody's connection. Nothing here may wait. */
    interface Visitor {
        void send(String text);

        /** Ends it, with the reason for its person. */
        void dismiss(String reason);
    }

    /** What a visitor does. */
    interface Visit {
        void said(String text);

        /** The connection has ended. */
        void left();
    }
}
