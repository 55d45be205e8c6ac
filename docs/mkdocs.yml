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
  - Learn:
      - docs/concepts/peer-to-peer.md
      - docs/how-to/testbed.md
      - docs/concepts/nat-traversal.md
      - docs/how-to/napster-gnutella.md
  - Build:
      - docs/concepts/overview.md
      - docs/tutorials/two-peers.md
      - docs/tutorials/two-homes.md
      - docs/how-to/http-and-rpc.md
      - docs/concepts/groups-topics-documents.md
      - docs/how-to/use-the-library.md
      - docs/tutorials/offline-delivery.md
      - docs/how-to/documents.md
      - docs/tutorials/shared-list.md
      - docs/how-to/spaces.md
      - docs/how-to/space-files.md
      - docs/how-to/webrtc.md
      - docs/concepts/threading.md
      - docs/how-to/shutdown-and-cancellation.md
      - docs/tutorials/write-a-protocol.md
  - Test:
      - docs/tutorials/simulated-test.md
      - docs/tutorials/find-a-bug.md
      - docs/how-to/inspector.md
  - Share:
      - docs/how-to/send-files.md
      - docs/how-to/chat-and-documents.md
      - docs/how-to/torrents.md
      - docs/how-to/ipfs.md
      - docs/how-to/compute.md
  - Connect:
      - docs/how-to/tunnels.md
      - docs/how-to/fleet.md
      - docs/how-to/space-commands.md
  - Operate:
      - docs/how-to/public-node.md
      - docs/how-to/command-line.md
      - docs/how-to/troubleshooting.md
  - Reference:
      - docs/reference/commands.md
      - docs/reference/configuration.md
      - docs/reference/counters.md
      - docs/reference/metrics.md
      - docs/reference/lab.md
      - Javadoc: javadoc/index.html
      - CHANGELOG.md
