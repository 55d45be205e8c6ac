package dev.starling.transfer;

import dev.starling.core.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A view of contents whose owner accepts that entries are left out. */
record AcceptedOmissions(Contents all) implements Contents {
    @Override
    public Listing listing() {
        return all.listing();
    }

    @Override
    public int folderMode() {
        return all.folderMode();
    }

    @Override
    public List<String> acceptedOmissions() {
        return Stream.concat(all.acceptedOmissions().stream(), all.omissions().stream())
                .toList();
    }

    @Override
    public Contents withoutLinks() {
        return all.withoutLinks().acceptOmissions();
    }

    @Override
    public Contents published() {
        return all.published().acceptOmissions();
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        all.read(position, into, offset, length);
    }

    @Override
    public Optional<String> changed() {
        return all.changed();
    }

    @Override
    public Optional<String> changed(Listing.Entry entry) {
        return all.changed(entry);
    }

    @Override
    public Bytes fingerprint() {
        return all.fingerprint();
    }

    @Override
    public void close() {
        all.close();
    }
}
