package dev.starling.gnutella;

import dev.starling.core.Bytes;
import dev.starling.gnutella.GnutellaMessage.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A library that indexes files by the words of their names. */
final class KeywordLibrary implements Library {
    /** The maximum length of a file name. A name must fit into a QueryHit, and no file system allows longer ones. */
    private static final int NAME_BYTES_MAX = 4_096;

    private final List<Result> files;
    private final Map<String, TreeSet<Integer>> filesByWord = new TreeMap<>();

    KeywordLibrary(List<Result> files) {
        this.files = List.copyOf(files);
        for (int i = 0; i < files.size(); i++) {
            Result file = files.get(i);
            if (file.name().length() > NAME_BYTES_MAX) {
                throw new IllegalArgumentException("the name of a shared file must be at most " + NAME_BYTES_MAX
                        + " bytes, not " + file.name().length());
            }
            for (String word : KeywordTokenizer.of(file.name())) {
                filesByWord.computeIfAbsent(word, none -> new TreeSet<>()).add(i);
            }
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
        Set<Integer> left = null;
        for (String word : KeywordTokenizer.of(text)) {
            Set<Integer> having = filesByWord.getOrDefault(word, new TreeSet<>());
            if (left == null) {
                left = new TreeSet<>(having);
            } else {
                left.retainAll(having);
            }
        }
        List<Result> found = new ArrayList<>();
        for (int position : left == null ? Set.<Integer>of() : left) {
            if (found.size() == max) {
                break;
            }
            found.add(files.get(position));
        }
        return found;
    }

    @Override
    public Set<String> words() {
        return filesByWord.keySet();
    }
}
