package dev.starling.doors;

/** A language that routers understand. Each method begins a talk; there is one at a time. */
interface Way {
    /** Such as {@code nat-pmp}. */
    String name();

    /** Whether the router speaks it; changes nothing there. */
    Step greet();

    /** Whether it is still the same; {@link #forgotten} says so afterwards. */
    Step look();

    /** Returns the next step after a request got no answer. */
    default Step unanswered(Step.Ask ask, String reason) {
        return new Step.Refused(reason);
    }

    Step open(Wish wish);

    Step shut(Wish wish);

    /** Whether answers since the last call have shown that the router has restarted or has another outer address. */
    boolean forgotten();
}
