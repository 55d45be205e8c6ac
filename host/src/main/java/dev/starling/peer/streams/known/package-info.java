/** What was verified or learned lately and need not be again: records, certificates, which security an address speaks. */
@NullMarked
package dev.starling.peer.streams.known;

import org.jspecify.annotations.NullMarked;
