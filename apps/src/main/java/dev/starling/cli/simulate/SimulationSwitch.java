package dev.starling.cli.simulate;

/** The values of an on/off option. */
enum SimulationSwitch {
    on,
    off
}
