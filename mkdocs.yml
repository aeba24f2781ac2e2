# The documentation site. See "Documentation" in CONTRIBUTING.md.
site_name: runbook
site_dir: target/site
repo_url: !ENV [REPOSITORY_URL, null]
edit_uri: edit/main/docs/
strict: true
validation:
  anchors: warn
exclude_docs: |
  /site/
  /images/record-demo
hooks: [docs/site/hooks.py]
theme:
  name: material
  font: false
  features: [content.code.copy, search.highlight]
  palette:
    - {media: '(prefers-color-scheme: light)', scheme: default}
    - {media: '(prefers-color-scheme: dark)', scheme: slate}
markdown_extensions:
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ''}
