/** Serves the page from which browsers download and upload files, and the WebSocket port of the mailbox server. */
@NullMarked
package dev.starling.internal.transfer.web;

import org.jspecify.annotations.NullMarked;
