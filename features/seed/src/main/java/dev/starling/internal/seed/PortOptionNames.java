package dev.starling.internal.seed;

/** A callback of {@code Seed.start} implements this so that a message about a taken port names an option instead of a Java method. */
public interface PortOptionNames {
    /** Returns the option that sets the port of the {@code SeedService} with this name. */
    String portOption(String service);
}
