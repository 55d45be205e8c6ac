# The configuration of docs/build-site. Paths are relative to the repository's root.
site_name: Starling
docs_dir: pages
theme:
  name: mkdocs
  highlightjs: false
validation:
  absolute_links: warn
  anchors: warn
  unrecognized_links: warn
  omitted_files: ignore
nav:
  - Overview: README.md
  - Manual: docs/index.md
  - Introduction: docs/concepts/peer-to-peer.md
  - Tutorials:
      - docs/tutorials/two-peers.md
      - docs/tutorials/two-homes.md
      - docs/tutorials/simulated-test.md
      - docs/tutorials/find-a-bug.md
      - docs/tutorials/write-a-protocol.md
  - Troubleshooting: docs/how-to/troubleshooting.md
  - RPC and HTTP: docs/how-to/http-and-rpc.md
  - Shutdown and cancellation: docs/how-to/shutdown-and-cancellation.md
  - IPFS: docs/how-to/ipfs.md
  - WebRTC: docs/how-to/webrtc.md
  - Reference:
      - docs/reference/commands.md
      - docs/reference/configuration.md
      - docs/reference/counters.md
      - docs/reference/metrics.md
      - docs/reference/lab.md
  - Javadoc: javadoc/index.html
  - Changes: CHANGELOG.md
