"""Adapts pages that are written for GitHub to the documentation site."""

import posixpath
import re
from pathlib import Path


def on_config(config):
    """Builds the navigation from the headings and the links of docs/README.md, so that there is only one index."""
    config.nav = [{"Home": "README.md"}, {"Tutorial": "tutorial.md"}]
    chapter = section = []
    for line in Path(config.docs_dir, "README.md").read_text().splitlines():
        if line.startswith("## "):
            chapter = section = []
            config.nav.append({line[3:]: chapter})
        elif line.startswith("### "):
            section = []
            chapter.append({line[4:]: section})
        elif link := re.match(r"- \[(.+?)\]\((\w[^)#]*)\)", line):
            section.append({link[1]: link[2]})
    config.nav = [entry for entry in config.nav if all(entry.values())]


def on_page_markdown(markdown, page, config, files):
    """Points links to directories and to files outside docs/ at the repository."""

    def rewrite(link):
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), link[2]))
        if path.startswith("docs/") and not Path(config.docs_dir).parent.joinpath(path).is_dir():
            return link[0]
        return f"[{link[1]}]({config.repo_url}/blob/main/{path}{link[3]})" if config.repo_url else link[1]

    return re.sub(r"\[([^][]*)\]\((\.\./[^)#]*)([^)]*)\)", rewrite, markdown)
