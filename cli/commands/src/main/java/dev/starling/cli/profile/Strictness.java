package dev.starling.cli.profile;

/** Which mistakes in the configuration file stop a command. */
public enum Strictness {
    /** Every mistake. */
    WHOLE_FILE,
    /** A mistake in a setting that the command uses, or one that may have removed its secret or its allow-list. */
    USED_SETTINGS,
    /** Only a mistake in the choice of its identity. The command runs without the other invalid settings, and reports them. */
    IDENTITY_ONLY
}
