package dev.starling.transfer;

/**
 * The rules that decide which entries of a folder leave this machine. By default, a walk leaves out hidden entries, and follows no
 * symbolic link out of the paths that the caller has named. A link that stays inside them is listed as a link. Instances are immutable.
 */
public final class FolderWalk {
    /** Lists the visible entries inside the named paths, and fails if one of them cannot be read. */
    public static final FolderWalk DEFAULT = new FolderWalk(false, false, false);

    private final boolean includesHidden;
    private final boolean followsLinks;
    private final boolean skipsUnreadable;

    private FolderWalk(boolean includesHidden, boolean followsLinks, boolean skipsUnreadable) {
        this.includesHidden = includesHidden;
        this.followsLinks = followsLinks;
        this.skipsUnreadable = skipsUnreadable;
    }

    /** Returns rules that do or do not include hidden entries: those whose names begin with a dot, or that the file system marks so. */
    public FolderWalk hidden(boolean included) {
        return new FolderWalk(included, followsLinks, skipsUnreadable);
    }

    /** Returns rules that do or do not replace a link that leads out of the named paths with its target. */
    public FolderWalk followLinks(boolean followed) {
        return new FolderWalk(includesHidden, followed, skipsUnreadable);
    }

    /** Returns rules under which an unreadable entry is an omission instead of a failure. */
    public FolderWalk skipUnreadable() {
        return new FolderWalk(includesHidden, followsLinks, true);
    }

    /** Returns whether hidden entries are included. */
    public boolean includesHidden() {
        return includesHidden;
    }

    /** Returns whether a link that leads out of the named paths is replaced with its target. */
    public boolean followsLinks() {
        return followsLinks;
    }

    /** Returns whether an unreadable entry is an omission instead of a failure. */
    public boolean skipsUnreadable() {
        return skipsUnreadable;
    }
}
