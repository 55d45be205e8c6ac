package dev.starling.document;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A list of structs in clock order. A long one has pages, so that splitting or merging an old struct does not move all later ones. */
sealed class StructList permits ClientStructs {
    static final int PAGE_MAX = 256;

    /** The structs that a full page keeps when one is appended. The others move, so that a merge does not empty the new page at once. */
    private static final int KEPT_ON_APPEND = PAGE_MAX - 4;

    /** The number of interpolation steps after which a search falls back to bisection, so that no clock distribution makes it slow. */
    private static final int GUESSES = 4;

    private static final Struct[] NONE = {};

    /** The pages of a long list, none of which is empty. */
    private static final class Directory {
        Struct[][] pages = new Struct[4][];

        /** The index of each page's first struct, and then the size of the list. */
        int[] starts = new int[5];

        int count = 1;
        int selected;

        void insertAfterSelected(Struct[] page, int start) {
            if (count == pages.length) {
                pages = Arrays.copyOf(pages, 2 * count);
                starts = Arrays.copyOf(starts, 2 * count + 1);
            }
            int at = selected + 1;
            System.arraycopy(pages, at, pages, at + 1, count - at);
            System.arraycopy(starts, at, starts, at + 1, count + 1 - at);
            pages[at] = page;
            starts[at] = start;
            count++;
        }

        void removeSelected() {
            count--;
            System.arraycopy(pages, selected + 1, pages, selected, count - selected);
            System.arraycopy(starts, selected + 1, starts, selected, count + 1 - selected);
            pages[count] = NONE;
        }
    }

    /** The selected page, which is the only one if there is no directory. */
    private Struct[] page = NONE;

    private @Nullable Directory directory;
    private int size;

    /** The offset in the page at which the last search ended. The next search is usually for a neighbour. */
    private short found;

    final int size() {
        return size;
    }

    final Struct at(int index) {
        int offset = select(index);
        return page[offset];
    }

    final void replace(int index, Struct struct) {
        int offset = select(index);
        page[offset] = struct;
    }

    /** Selects the page of an index, and returns the offset in it. */
    private int select(int index) {
        Directory all = directory;
        if (all == null) {
            return index;
        }
        if (index < all.starts[all.selected] || index >= all.starts[all.selected + 1]) {
            int at = Arrays.binarySearch(all.starts, 0, all.count, index);
            select(all, at >= 0 ? at : -at - 2);
        }
        return index - all.starts[all.selected];
    }

    private void select(Directory all, int number) {
        all.selected = number;
        page = all.pages[number];
    }

    private int pageSize() {
        return directory == null
                ? size
                : directory.starts[directory.selected + 1] - directory.starts[directory.selected];
    }

    private void resizePage(int capacity) {
        page = Arrays.copyOf(page, capacity);
        if (directory != null) {
            directory.pages[directory.selected] = page;
        }
    }

    private void addToPageSize(int more) {
        size += more;
        if (directory != null) {
            int[] starts = directory.starts;
            for (int i = directory.selected + 1, end = directory.count + 1; i < end; i++) {
                starts[i] += more;
            }
        }
    }

    /** Inserts a struct behind another one, or as the only one. */
    final void insert(int index, Struct struct) {
        int offset = select(index - 1) + 1;
        if (pageSize() == PAGE_MAX) {
            splitPage(index == size ? KEPT_ON_APPEND : PAGE_MAX / 2);
            offset = select(index - 1) + 1;
        }
        int used = pageSize();
        if (used == page.length) {
            resizePage(Math.min(PAGE_MAX, used + (used >> 1) + 2));
        }
        System.arraycopy(page, offset, page, offset + 1, used - offset);
        page[offset] = struct;
        addToPageSize(1);
    }

    private void splitPage(int kept) {
        if (directory == null) {
            directory = new Directory();
            directory.pages[0] = page;
            directory.starts[1] = size;
        }
        Struct[] rest = Arrays.copyOfRange(page, kept, kept + PAGE_MAX);
        Arrays.fill(page, kept, PAGE_MAX, null);
        directory.insertAfterSelected(rest, directory.starts[directory.selected] + kept);
    }

    final void remove(int index, int count) {
        for (int left = count; left > 0; ) {
            int offset = select(index);
            int used = pageSize();
            int removed = Math.min(left, used - offset);
            int kept = used - removed;
            System.arraycopy(page, offset + removed, page, offset, kept - offset);
            Arrays.fill(page, kept, used, null);
            addToPageSize(-removed);
            left -= removed;
            if (directory != null && kept == 0) {
                directory.removeSelected();
                select(directory, Math.min(directory.selected, directory.count - 1));
                directory = directory.count == 1 ? null : directory;
            } else if (kept < page.length / 4 && index < size) {
                resizePage(2 * kept);
            }
        }
    }

    /** Returns the index of the struct that contains a clock. The clock must be known. */
    final int find(long clock) {
        Directory all = directory;
        if (all == null) {
            return findInPage(clock);
        }
        if (clock < page[0].clock || clock >= page[pageSize() - 1].end()) {
            int low = 0;
            int high = all.count - 1;
            for (int middle = high; low < high; middle = (low + high + 1) >>> 1) {
                if (all.pages[middle][0].clock <= clock) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            select(all, low);
        }
        return all.starts[all.selected] + findInPage(clock);
    }

    private int findInPage(long clock) {
        Struct[] structs = page;
        int low = 0;
        int high = pageSize() - 1;
        if (structs[high].clock <= clock) {
            return high;
        }
        int middle = Math.min(found, high);
        for (int step = 0; low <= high; step++) {
            Struct struct = structs[middle];
            if (struct.clock > clock) {
                high = middle - 1;
            } else if (struct.end() <= clock) {
                low = middle + 1;
            } else {
                found = (short) middle;
                return middle;
            }
            if (step == 0) {
                middle = middle < low ? low : high;
            } else if (step < GUESSES && low < high) {
                // Interpolation is fast because clocks are usually spread evenly.
                long first = structs[low].clock;
                double fraction = (double) (clock - first) / (structs[high].clock - first + 1);
                middle = fraction < 1 ? low + (int) (fraction * (high - low)) : high;
            } else {
                middle = (low + high) >>> 1;
            }
        }
        throw new IllegalStateException("clock " + clock + " is missing from the structs of " + this);
    }
}
