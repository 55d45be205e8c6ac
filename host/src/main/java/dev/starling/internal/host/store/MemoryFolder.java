package dev.starling.internal.host.store;

import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A folder in memory, in which each write is durable at once. Not thread-safe. */
public final class MemoryFolder implements LogFolder {
    private final NavigableMap<String, MemoryFile> files = new TreeMap<>();

    @Override
    public SortedSet<String> names() {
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
    public byte[] read(String name, long position, int count) throws NoSuchFileException {
        MemoryFile file = existing(name);
        return Arrays.copyOfRange(
                file.content, (int) Math.min(position, file.size), (int) Math.min(position + count, file.size));
    }

    @Override
    public long size(String name) throws NoSuchFileException {
        return existing(name).size;
    }

    @Override
    public LogFile open(String name) {
        return files.computeIfAbsent(name, key -> new MemoryFile());
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public void rename(String from, String to) throws NoSuchFileException {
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

        @Override
        public void write(ByteBuffer bytes, long position) {
            int end = Math.toIntExact(position + bytes.remaining());
            if (end > content.length) {
                content = Arrays.copyOf(content, Math.max(end, size + size / 2));
            }
            bytes.get(content, (int) position, bytes.remaining());
            size = Math.max(size, end);
        }

        @Override
        public void truncate(long length) {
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
