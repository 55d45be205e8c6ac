package dev.starling.cli.transfer;

import dev.starling.transfer.Listing;

/** The JSON keys that describe what was sent. */
record ListingFields(String name, long bytes, long files) {
    ListingFields(Listing listing) {
        this(listing.name(), listing.bytes(), listing.files());
    }
}
