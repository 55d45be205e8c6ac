package dev.starling.internal.host.store;

import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A folder in memory, in which each write is durable at once. This class is thread-safe. */
public final class MemoryFolder implements LogFolder {
    private final NavigableMap<String, MemoryFile> files = new TreeMap<>();

    @Override
    public synchronized SortedSet<String> names() {
        return new TreeSet<>(files.keySet());
    }

    private MemoryFile existing(String name) throws NoSuchFileException {
        MemoryFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public byte[] read(String name, int bytesMax) throws NoSuchFileException {
        return read(name, 0, bytesMax);
    }

    @Override
    public synchronized byte[] read(String name, long position, int count) throws NoSuchFileException {
        return existing(name).read(position, count);
    }

    @Override
    public synchronized long size(String name) throws NoSuchFileException {
        return existing(name).size();
    }

    @Override
    public synchronized LogFile open(String name) {
        return files.computeIfAbsent(name, key -> new MemoryFile());
    }

    @Override
    public synchronized void delete(String name) {
        files.remove(name);
    }

    @Override
    public synchronized void rename(String from, String to) throws NoSuchFileException {
        files.put(to, existing(from));
        files.remove(from);
    }

    @Override
    public void force() {}

    @Override
    public String path() {
        return "memory";
    }

    private static final class MemoryFile implements LogFile {
        private byte[] content = new byte[0];
        private int size;

        synchronized int size() {
            return size;
        }

        synchronized byte[] read(long position, int count) {
            return Arrays.copyOfRange(content, (int) Math.min(position, size), (int) Math.min(position + count, size));
        }

        @Override
        public synchronized void write(ByteBuffer bytes, long position) {
            int end = Math.toIntExact(position + bytes.remaining());
            if (end > content.length) {
                content = Arrays.copyOf(content, Math.max(end, size + size / 2));
            }
            bytes.get(content, (int) position, bytes.remaining());
            size = Math.max(size, end);
        }

        @Override
        public synchronized void truncate(long length) {
            if (length < size) {
                size = (int) length;
                content = Arrays.copyOf(content, size);
            }
        }

        @Override
        public void force() {}

        @Override
        public void close() {}
    }
}
