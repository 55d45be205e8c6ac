name: Nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        part: [load, library, programs, java21, simulation, steps, other-steps, switches, features, machines, community, release, packages, compat, manual, system, interop, chromium, firefox, rooms]
    uses: ./.github/workflows/tier.yml
    with:
      part: ${{ matrix.part }}
