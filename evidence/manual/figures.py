"""Reads the results of `starling simulate`."""
import re

from terminal import Terminal

SIMULATION_TIMEOUT_S = 600


def results(simulation: Terminal, exit_code: int = 0) -> dict[str, float]:
    """Waits for the table, and returns its values by their keys. Of several runs, it returns the means."""
    rows = re.findall(r'\((\w+)\)  +(?:mean )?(\d[\d.e-]*)', simulation.exits(exit_code, SIMULATION_TIMEOUT_S).text())
    return {key: float(value) for key, value in rows}


def numbers(simulation: Terminal, phrase: str) -> list[float]:
    """Waits for the output, and returns the numbers that it has at each "#" of a regular expression."""
    pattern = phrase.replace('#', r'(\d[\d,]*(?:\.\d+)?)')
    simulation.exits(seconds=SIMULATION_TIMEOUT_S).prints(pattern)
    return [float(number.replace(',', '')) for number in re.search(pattern, simulation.text(), re.M).groups()]
