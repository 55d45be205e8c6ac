package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.keyword.KeywordIndex;
import dev.starling.filesharing.keyword.KeywordTokenizer;
import java.util.List;
import java.util.Set;

/** A library that indexes files by the words of their names. */
final class KeywordLibrary implements Library {
    /** The maximum length of a file name. A name must fit into a QueryHit, and no file system allows longer ones. */
    private static final int NAME_BYTES_MAX = 4_096;

    private final List<Result> files;
    private final KeywordIndex index = new KeywordIndex();

    KeywordLibrary(List<Result> files) {
        this.files = List.copyOf(files);
        for (int i = 0; i < files.size(); i++) {
            Result file = files.get(i);
            if (file.name().length() > NAME_BYTES_MAX) {
                throw new IllegalArgumentException("the name of a shared file must be at most " + NAME_BYTES_MAX
                        + " bytes, not " + file.name().length());
            }
            index.add(i, KeywordTokenizer.of(file.name()));
        }
    }

    @Override
    public int files() {
        return files.size();
    }

    @Override
    public long kilobytes() {
        return files.stream().mapToLong(Result::size).sum() >> 10;
    }

    @Override
    public List<Result> find(Bytes text, int max) {
        return index.find(KeywordTokenizer.of(text))
                .limit(max)
                .map(position -> files.get(position.intValue()))
                .toList();
    }

    @Override
    public Set<String> words() {
        return index.words();
    }

    @Override
    public Set<String> matchingTerms() {
        return index.matchingTerms();
    }
}
