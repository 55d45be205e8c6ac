"""Runs the scenarios of the selected pages, and requires that each of their commands has run or is marked: runner.py WORK [NAME…]."""
import importlib
import inspect
import os
import sys
import textwrap
import time
import traceback
from collections import Counter
from pathlib import Path
from typing import Callable

from network import Lab, Network
from page import Page

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
GROUPS = {
    'readme': ['README.md'],
    'tutorials': ['docs/tutorials/*.md'],
    'guides': ['docs/how-to/*.md', 'docs/concepts/*.md'],
    'figures': ['docs/protocol/kademlia.md', 'docs/protocol/liveness.md', 'docs/protocol/path.md', 'docs/reference/performance.md'],
}
VERBOSE = bool(os.environ.get('EVIDENCE_VERBOSE'))
Scenario = Callable[[Network], None]


def scenarios_of(name: str) -> list[Scenario]:
    """Returns the public functions of the page's module."""
    module = name.replace('-', '_')
    if not (HERE / f'pages/{module}.py').exists():
        return []
    return [member for key, member in vars(importlib.import_module(f'pages.{module}')).items()
            if inspect.isfunction(member) and member.__module__ == f'pages.{module}' and not key.startswith('_')]


def select(arguments: list[str]) -> list[tuple[Path, list[Scenario], bool]]:
    """Returns each selected page with its scenarios, and whether these have to cover its commands."""
    excluded = {argument[1:] for argument in arguments if argument.startswith('!')}
    wanted = {argument for argument in arguments if not argument.startswith('!')} or set(GROUPS)
    known, selected = set(), []
    for group, patterns in GROUPS.items():
        for path in sorted(path for pattern in patterns for path in ROOT.glob(pattern)):
            name = path.stem.lower()
            scenarios = {f'{name}:{scenario.__name__}': scenario for scenario in scenarios_of(name)}
            known |= {group, name, *scenarios}
            whole = bool(wanted & {group, name})
            chosen = [scenario for key, scenario in scenarios.items() if (whole or key in wanted) and key not in excluded]
            if (whole or chosen) and not excluded & {group, name}:
                selected.append((path, chosen, whole and len(chosen) == len(scenarios) and group != 'figures'))
    if unknown := (wanted | excluded) - known:
        print(f'There is no group, page or scenario named {", ".join(sorted(unknown))}. See evidence/manual/run --help.', file=sys.stderr)
        sys.exit(2)
    return selected


def run_scenario(lab: Lab, page: Page, scenario: Scenario) -> bool:
    began = time.monotonic()
    network = Network(lab, page)
    failure = ''
    try:
        scenario(network)
        for machine in network.machines:
            for terminal in machine.terminals:
                terminal.check_output()
    except Exception:
        failure = traceback.format_exc(limit=3)
    print(f'{"FAIL" if failure else "pass"}  {page.name}: {scenario.__name__.replace("_", " ")} ({time.monotonic() - began:.0f} s)')
    for machine in network.machines:
        for terminal in machine.terminals if failure or VERBOSE else []:
            print(f'    {terminal.title}')
            for line in terminal.text().splitlines()[0 if VERBOSE else -20:]:
                print(f'        {line[:300]}')
    for machine in network.machines:
        machine.power_off()
    print(textwrap.indent(failure, '    '), end='')
    return not failure


def account_for_commands(page: Page, totals: Counter) -> None:
    for command in page.commands:
        place = f'{page.name}:{command.line}'
        if command.used:
            totals['ran'] += 1
        elif command.reason_not_run:
            totals['marked'] += 1
            print(f'      {place} is not run, because {command.reason_not_run}')
        else:
            totals['failed'] += 1
            print(f'FAIL  {place}: no scenario has run "{command.text}"')


def main() -> None:
    selected = select(sys.argv[2:])
    lab = Lab(Path(sys.argv[1]))
    totals: Counter = Counter()
    for path, scenarios, whole in selected:
        page = Page(str(path.relative_to(ROOT)), path.read_text(encoding='utf-8'))
        for scenario in scenarios:
            totals['passed' if run_scenario(lab, page, scenario) else 'failed'] += 1
        if whole:
            account_for_commands(page, totals)
    print(f'Commands of the complete pages: {totals["ran"]} ran, and {totals["marked"]} are marked as not run.')
    print(f'{totals["passed"]} passed, {totals["failed"]} failed, 0 skipped')
    sys.exit(1 if totals['failed'] or not totals['passed'] else 0)


if __name__ == '__main__':
    main()
