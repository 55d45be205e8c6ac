package dev.starling.study.simulate;

/** The values of an on/off option. */
enum SimulationSwitch {
    on,
    off
}
