package dev.starling.programs.transfer;

import dev.starling.programs.ByteLink;

/** How somebody is reached who has a file: by a connection to it, or by asking it for one. */
public interface Way {
    /** Who wants to reach it. */
    interface Caller {
        /** What is talked on the connection; {@code called} if the other side has made it. */
        ByteLink.Talk talk(boolean called);

        /** There will be none, and why, for people. */
        void unreachable(String why);
    }

    /** Brings the caller a connection, or tells that there is none: once. */
    void reach(Caller caller);
}
