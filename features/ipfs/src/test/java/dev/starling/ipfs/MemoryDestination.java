package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A destination in memory. It keeps its files after a failure, so that a second download resumes. */
final class MemoryDestination implements Destination {
    final Map<String, byte[]> files = new TreeMap<>();
    final Set<String> directories = new TreeSet<>();
    final Map<String, String> links = new TreeMap<>();
    long capacityBytes = Long.MAX_VALUE;
    private boolean resumed;

    @Override
    public Item begin(Cid root) {
        resumed = !files.isEmpty();
        return new MemoryItem("");
    }

    @Override
    public long capacityBytes() {
        return capacityBytes;
    }

    @Override
    public Changes commit() {
        return new Changes(List.of(), List.of());
    }

    @Override
    public void abort(boolean resumable) {}

    private final class MemoryItem implements Item {
        private final String path;

        MemoryItem(String path) {
            this.path = path;
        }

        @Override
        public void createDirectory() {
            directories.add(path);
        }

        @Override
        public Item child(String name) {
            return new MemoryItem(path + "/" + name);
        }

        @Override
        public void write(long offset, ByteBuffer data) {
            byte[] before = files.getOrDefault(path, new byte[0]);
            byte[] after = Arrays.copyOf(before, Math.max(before.length, (int) offset + data.remaining()));
            data.get(after, (int) offset, data.remaining());
            files.put(path, after);
        }

        @Override
        public long existingBytes() {
            return resumed && files.containsKey(path) ? files.get(path).length : -1;
        }

        @Override
        public void truncate(long bytes) {
            files.put(path, Arrays.copyOf(files.get(path), (int) bytes));
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            into.put(files.get(path), (int) offset, into.remaining());
        }

        @Override
        public void createSymlink(String target) {
            links.put(path, target);
        }
    }
}
