# Builds the nodes of compose.yaml from the Dockerfile at the root, so that Docker is all you need. See docs/docker.md.

# Only `a` builds the image, so the program is compiled once.
x-built: &built
  image: quorum-exporter
  pull_policy: never

services:
  a:
    <<: *built
    build: {context: ../.., dockerfile: Dockerfile}
  b:
    <<: *built
    build: !reset null
  c:
    <<: *built
    build: !reset null
