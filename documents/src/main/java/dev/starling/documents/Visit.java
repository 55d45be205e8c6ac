package dev.starling.documents;

import dev.starling.core.Bytes;

/** A browser that is connected, for whoever has its connection. These may wait for others who use the same document. */
public interface Visit {
    /** It has sent a binary message. */
    void said(Bytes message);

    /** It has sent a text. */
    void said(String text);

    /** It has taken too little of what it was sent, and is let go. */
    void tooSlow();

    /** Its connection has ended. */
    void left();
}
