package dev.starling.lab.claims;

import java.util.function.DoubleSupplier;

/** A value that is expensive to compute, and is therefore computed once on first use. */
final class LazyDouble implements DoubleSupplier {
    private final DoubleSupplier supplier;
    private boolean known;
    private double number;

    LazyDouble(DoubleSupplier supplier) {
        this.supplier = supplier;
    }

    @Override
    public synchronized double getAsDouble() {
        if (!known) {
            number = supplier.getAsDouble();
            known = true;
        }
        return number;
    }
}
