# The manual as a static site: "mkdocs build" writes it to target/manual, and "mkdocs serve" shows it on loopback.
site_name: QuorumMQ
site_dir: target/manual
use_directory_urls: false
hooks: [.ci/mkdocs_hooks.py]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  # Web fonts would be loaded from another host.
  font: false
  features: [content.code.copy, navigation.prune, search.highlight]
extra_css: [tables.css]

plugins:
  - search:
      # Also split at punctuation, so that a search finds a name in `queue.orders` or `trace=1`.
      separator: '[\s\-,.:=/()\[\]<>"]+'
      # By default, one word in a title outweighs a section that has all words of a key such as `min-disk-free`.
      fields:
        title: {boost: 2.0}

markdown_extensions:
  - pymdownx.escapeall
  - pymdownx.superfences
  - toc:
      permalink: true
