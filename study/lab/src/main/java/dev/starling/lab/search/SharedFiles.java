package dev.starling.lab.search;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Library;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Assigns shared files to peers. File popularity follows a Zipf distribution, free riders share nothing, and the number
 * of files per sharing peer falls with its rank, so that a few peers hold most files.
 */
public final class SharedFiles {
    /** The size of every file. */
    public static final long FILE_BYTES = 3_500_000;

    private static final int ARTISTS = 100;

    private final int[][] itemsOf;
    private final Bytes[] names;
    private final Bytes[] queries;
    private final Zipf popularity;
    private final int sharing;
    private Bytes lastText = Bytes.EMPTY;
    private int lastItem = -1;

    /**
     * Draws a random assignment.
     *
     * @param items the number of distinct files
     * @param exponent the Zipf exponent of file popularity
     * @param freeRiders the fraction of peers that share nothing
     * @param filesMean the mean number of files per sharing peer
     * @param skew the Zipf exponent of the number of files by peer rank; 0 gives equal numbers
     */
    public SharedFiles(
            SplittableRandom random,
            int peers,
            int items,
            double exponent,
            double freeRiders,
            double filesMean,
            double skew) {
        popularity = new Zipf(items, exponent);
        names = new Bytes[items];
        queries = new Bytes[items];
        for (int i = 0; i < items; i++) {
            String words = String.format(Locale.ROOT, "artist%02d title%06d", i % ARTISTS, i);
            names[i] = Bytes.utf8(words + ".mp3");
            queries[i] = Bytes.utf8(words);
        }
        itemsOf = new int[peers][];
        Arrays.fill(itemsOf, new int[0]);
        sharing = (int) Math.round(peers * (1 - freeRiders));
        if (sharing > 0) {
            draw(random, peers, filesMean, skew);
        }
    }

    private void draw(SplittableRandom random, int peers, double filesMean, double skew) {
        int[] order = new int[peers];
        Arrays.setAll(order, i -> i);
        for (int i = peers - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            int peer = order[i];
            order[i] = order[j];
            order[j] = peer;
        }
        Zipf ranks = new Zipf(sharing, skew);
        for (int rank = 0; rank < sharing; rank++) {
            int count = (int) Math.round(Math.clamp(filesMean * sharing * ranks.share(rank), 1, names.length / 2.0));
            Set<Integer> drawn = new LinkedHashSet<>();
            // Limit the attempts, because a peer with thousands of files would keep drawing the popular ones.
            for (int tries = 0; drawn.size() < count && tries < 20 * count; tries++) {
                drawn.add(popularity.draw(random));
            }
            itemsOf[order[rank]] =
                    drawn.stream().mapToInt(Integer::intValue).sorted().toArray();
        }
    }

    /** Returns the number of peers that share at least one file. */
    int sharing() {
        return sharing;
    }

    /** Returns the number of files that a peer shares. */
    int count(int peer) {
        return itemsOf[peer].length;
    }

    /** Returns the names of a peer's files. */
    public List<String> names(int peer) {
        return Arrays.stream(itemsOf[peer]).mapToObj(item -> names[item].text()).toList();
    }

    /** Returns the query text for a file drawn by popularity. */
    public Bytes query(SplittableRandom random) {
        return queries[popularity.draw(random)];
    }

    /**
     * Returns the number of the file that a query names. The last result is cached, because lookups of one query are
     * consecutive.
     */
    private int item(Bytes text) {
        if (!lastText.equals(text)) {
            String words = text.text();
            lastText = text;
            lastItem = Integer.parseInt(words.substring(words.length() - 6));
        }
        return lastItem;
    }

    boolean has(int peer, Bytes query) {
        return itemsOf[peer].length > 0 && Arrays.binarySearch(itemsOf[peer], item(query)) >= 0;
    }

    /** Returns a peer's files as the library of its servent. */
    public Library library(int peer) {
        return itemsOf[peer].length == 0 ? Library.EMPTY : new PeerLibrary(peer);
    }

    private final class PeerLibrary implements Library {
        private final int peer;

        PeerLibrary(int peer) {
            this.peer = peer;
        }

        @Override
        public int files() {
            return itemsOf[peer].length;
        }

        @Override
        public long kilobytes() {
            return (itemsOf[peer].length * FILE_BYTES) >> 10;
        }

        @Override
        public List<Result> find(Bytes text, int max) {
            if (!has(peer, text)) {
                return List.of();
            }
            int item = item(text);
            return List.of(new Result(item, FILE_BYTES, names[item], Bytes.EMPTY));
        }

        @Override
        public Set<String> words() {
            Set<String> words = new LinkedHashSet<>();
            for (int item : itemsOf[peer]) {
                words.addAll(Library.words(names[item]));
            }
            return words;
        }
    }
}
