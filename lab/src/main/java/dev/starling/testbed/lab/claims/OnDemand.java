package dev.starling.testbed.lab.claims;

import java.util.function.DoubleSupplier;

/** A value that is expensive to compute, and is therefore computed once on first use. */
final class OnDemand implements DoubleSupplier {
    private final DoubleSupplier form;
    private boolean known;
    private double number;

    OnDemand(DoubleSupplier form) {
        this.form = form;
    }

    @Override
    public synchronized double getAsDouble() {
        if (!known) {
            number = form.getAsDouble();
            known = true;
        }
        return number;
    }
}
