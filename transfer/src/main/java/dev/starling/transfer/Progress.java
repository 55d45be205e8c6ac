package dev.starling.transfer;

/**
 * How far something is.
 *
 * @param total bytes that there are; 0 while that is not known
 * @param done of them, those that have arrived
 * @param kept of these, those that an earlier attempt had brought
 * @param way by which the other side is reached, for people; empty while it is not
 * @param receivers who are getting it now
 * @param finished those who have all of it
 */
public record Progress(long total, long done, long kept, String way, int receivers, int finished) {
    static final Progress NONE = new Progress(0, 0, 0, "", 0, 0);
}
