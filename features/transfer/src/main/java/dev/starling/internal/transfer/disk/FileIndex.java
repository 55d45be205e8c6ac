package dev.starling.internal.transfer.disk;

import dev.starling.transfer.Listing;
import java.util.Arrays;

/** Maps a byte range of a listing to the files that contain it. */
public final class FileIndex {
    /** Receives one file's part of a range. The file is given by its index in the listing. */
    public interface SliceConsumer<X extends Exception> {
        void part(int entry, long at, int from, int length) throws X;
    }

    private final Listing listing;
    private final long[] starts;

    public FileIndex(Listing listing) {
        this.listing = listing;
        starts = new long[listing.entries().size()];
        long at = 0;
        for (int i = 0; i < starts.length; i++) {
            starts[i] = at;
            at += listing.entries().get(i).bytes();
        }
    }

    /**
     * Calls the consumer for each file that overlaps the range. Its {@code from} is relative to the start of the range.
     */
    public <X extends Exception> void forEachSlice(long position, int length, SliceConsumer<X> each) throws X {
        int found = Arrays.binarySearch(starts, position);
        int number = found >= 0 ? found : -found - 2;
        int done = 0;
        while (done < length) {
            Listing.Entry file = listing.entries().get(number);
            long at = position + done - starts[number];
            int count = (int) Math.min(length - done, file.bytes() - at);
            if (count > 0) {
                each.part(number, at, done, count);
                done += count;
            }
            number++;
        }
    }
}
