package dev.starling.cli.sharing;

import dev.starling.programs.transfer.Downloads;
import java.util.List;

/** Where one searches. */
interface Network {
    /** Whether there is anybody to ask. */
    boolean isUp();

    /** Asks for files with these words in their names; answers go to the findings. */
    void search(String words);

    /** How its files are fetched. */
    Downloads.Protocol protocol();

    /** Who is connected, a line each. */
    List<String> peers();
}
