package dev.starling.filesharing.keyword;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An inverted index of file names. A name matches a query if each term of the query begins one of its words. A term does not match a part
 * of a number, so {@code track1} does not find {@code track12}.
 */
public final class KeywordIndex {
    private final TreeMap<String, TreeSet<Long>> filesByWord = new TreeMap<>();
    private final Map<Long, List<String>> wordsByFile = new HashMap<>();

    /** Adds a file under a number that is not in use. */
    public void add(long file, Set<String> words) {
        wordsByFile.put(file, List.copyOf(words));
        for (String word : words) {
            filesByWord.computeIfAbsent(word, none -> new TreeSet<>()).add(file);
        }
    }

    public void remove(long file) {
        for (String word : wordsByFile.getOrDefault(file, List.of())) {
            TreeSet<Long> files = filesByWord.get(word);
            if (files != null && files.remove(file) && files.isEmpty()) {
                filesByWord.remove(word);
            }
        }
        wordsByFile.remove(file);
    }

    /** Returns the words of all names. */
    public Set<String> words() {
        return Collections.unmodifiableSet(filesByWord.keySet());
    }

    /** Returns every term that matches at least one name. */
    public Set<String> matchingTerms() {
        Set<String> terms = new TreeSet<>();
        for (String word : filesByWord.keySet()) {
            for (int end = word.length(); end > 0; end = word.offsetByCodePoints(end, -1)) {
                if (!splitsNumber(word, end)) {
                    terms.add(word.substring(0, end));
                }
            }
        }
        return terms;
    }

    /** Returns the matching files lazily. A query without terms matches nothing. */
    public Stream<Long> find(Set<String> terms) {
        Collection<TreeSet<Long>> rarest = List.of();
        long fewest = Long.MAX_VALUE;
        for (String term : terms) {
            Collection<TreeSet<Long>> candidates =
                    filesByWord.subMap(term, term + Character.MAX_VALUE).values();
            long count = 0;
            for (Iterator<TreeSet<Long>> each = candidates.iterator(); each.hasNext() && count < fewest; ) {
                count += each.next().size();
            }
            if (count < fewest) {
                fewest = count;
                rarest = candidates;
            }
        }
        return rarest.stream()
                .flatMap(Set::stream)
                .filter(file -> terms.stream().allMatch(term -> matches(file, term)))
                .distinct();
    }

    private boolean matches(long file, String term) {
        return wordsByFile.getOrDefault(file, List.of()).stream()
                .anyMatch(word -> word.startsWith(term) && !splitsNumber(word, term.length()));
    }

    private static boolean splitsNumber(String word, int at) {
        return at < word.length() && Character.isDigit(word.charAt(at - 1)) && Character.isDigit(word.charAt(at));
    }
}
