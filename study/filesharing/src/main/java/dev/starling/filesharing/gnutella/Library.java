package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.keyword.KeywordTokenizer;
import java.util.List;
import java.util.Set;

/** The files that a servent shares. */
public interface Library {
    /** The empty library of a free rider. */
    Library EMPTY = new Library() {
        @Override
        public int files() {
            return 0;
        }

        @Override
        public long kilobytes() {
            return 0;
        }

        @Override
        public List<Result> find(Bytes text, int max) {
            return List.of();
        }

        @Override
        public Set<String> words() {
            return Set.of();
        }
    };

    /** Returns the number of shared files. */
    int files();

    /** Returns the total size of the shared files in kilobytes. */
    long kilobytes();

    /**
     * Returns the files whose names match all words of a query.
     *
     * @param max the maximum number of results
     */
    List<Result> find(Bytes text, int max);

    /**
     * Returns the files that match a query with extensions. By default, the extensions are ignored.
     *
     * @param extensions the bytes after the search text, such as the URN of a file
     */
    default List<Result> find(Bytes text, Bytes extensions, int max) {
        return find(text, max);
    }

    /** Returns the words of all file names, as split by {@link #words(Bytes)}. */
    Set<String> words();

    /** Returns the query words that can match a file, for building a query routing table. By default, these are {@link #words()}. */
    default Set<String> matchingTerms() {
        return words();
    }

    /**
     * Returns a library of the given files, indexed by the words of their names. A query word matches the beginning of a word,
     * but not a part of a number.
     *
     * @throws IllegalArgumentException if a name is longer than 4,096 bytes
     */
    static Library of(List<Result> files) {
        return new KeywordLibrary(files);
    }

    /**
     * Splits a file name or query into distinct words, as gtk-gnutella does for its routing tables. A word is a run of
     * at least two letters or digits, in lower case and without accents, so {@code cafe} matches {@code Café}.
     */
    static Set<String> words(Bytes text) {
        return KeywordTokenizer.of(text);
    }
}
