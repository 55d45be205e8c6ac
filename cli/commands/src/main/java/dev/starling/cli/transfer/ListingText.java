package dev.starling.cli.transfer;

import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.core.text.SizeText;
import dev.starling.transfer.Listing;

/** Describes a listing in a terminal. */
final class ListingText {
    private ListingText() {}

    /** Returns the name with the size, such as {@code holiday/ (3 files, 1.50 MiB)}. */
    static String of(Listing listing) {
        return name(listing) + " (" + size(listing) + ")";
    }

    static String name(Listing listing) {
        return TerminalText.inline(listing.name()) + (listing.folder() ? "/" : "");
    }

    static String size(Listing listing) {
        return (listing.folder() ? listing.files() + (listing.files() == 1 ? " file, " : " files, ") : "")
                + SizeText.of((double) listing.bytes());
    }
}
