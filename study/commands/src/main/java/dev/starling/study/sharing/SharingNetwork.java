package dev.starling.study.sharing;

import dev.starling.filesharing.transfer.Downloads;
import java.util.List;

/** A file-sharing network that can be searched. */
interface SharingNetwork {
    /** Returns whether there is a peer or server to query. */
    boolean isConnected();

    /** Starts a search for files with these words in their names. Results arrive asynchronously. */
    void search(String words);

    /** Returns the download protocol. */
    Downloads.Protocol protocol();

    /** Returns a description of each connected peer. */
    List<String> peers();
}
