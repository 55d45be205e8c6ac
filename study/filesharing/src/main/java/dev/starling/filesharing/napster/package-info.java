/**
 * Napster: a central server indexes the shared files, and clients search there and download directly from each other.
 *
 * <pre>
 * client                         server                        uploader
 *   LOGIN, SHARE…        ───►    index: word → files
 *   SEARCH               ───►    queue ─► service
 *                        ◄───    RESULT…, SEARCH_END
 *   DOWNLOAD             ───►    UPLOAD_ASKED          ───►
 *                                                      ◄───    UPLOAD_ACCEPTED
 *                        ◄───    DOWNLOAD_ACCEPTED
 *   (direct connection)          ◄────────────────────────►
 * </pre>
 *
 * <p>The server handles requests sequentially at a fixed rate and refuses them when its queue is full. It is a single
 * point of failure. The message formats are those of OpenNap ({@code docs/protocol/napster.md}).
 */
@NullMarked
package dev.starling.filesharing.napster;

import org.jspecify.annotations.NullMarked;
