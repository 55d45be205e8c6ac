package dev.starling.net;

import dev.starling.linktesting.ConcurrencyContract;

class RealConcurrencyTest extends ConcurrencyContract {
    RealConcurrencyTest() {
        super(RealWorld.open());
    }
}
