# SPDX-License-Identifier: Apache-2.0
"""MkDocs hooks that let the site use the pages as they are written for GitHub."""

import logging
import re
from pathlib import Path
from typing import Any

log = logging.getLogger("mkdocs.hooks")

HEADING = re.compile(r"(##|###) (.+)")
ENTRY = re.compile(r"- \[(.+?)\]\((.+?)\)")
# A link inside a code block or a code span matches as code, and stays as it is.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]*`|\]\((?P<path>\.\./[^)#\s]*)(?P<anchor>#[^)\s]*)?\)",
    re.MULTILINE | re.DOTALL,
)


def on_config(config: Any) -> None:
    """Build the navigation from the headings and lists of the index."""
    docs = Path(config.docs_dir)
    section: list[dict[str, Any]] = [{"Home": "README.md"}]
    config.nav = entries = section
    for line in (docs / "README.md").read_text(encoding="utf-8").splitlines():
        if heading := HEADING.match(line):
            entries = []
            if heading[1] == "##":
                section = entries
                config.nav.append({heading[2]: entries})
            else:
                section.append({heading[2]: entries})
        elif entry := ENTRY.match(line):
            target = repository_url(config, docs / entry[2]) or entry[2]
            entries.append({entry[1]: target})


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    """Point the links that leave the docs folder to the repository."""
    folder = Path(page.file.abs_src_path).parent

    def rewrite(match: re.Match[str]) -> str:
        url = match["path"] and repository_url(config, folder / match["path"])
        return f"]({url}{match['anchor'] or ''})" if url else match[0]

    return CODE_OR_LINK.sub(rewrite, markdown)


def repository_url(config: Any, path: Path) -> str | None:
    """Return the URL of a path in the repository, or None if the site has it."""
    docs, path = Path(config.docs_dir).resolve(), path.resolve()
    if path.is_relative_to(docs):
        return None
    if not path.exists():
        log.warning("A link names %s, which does not exist.", path)
    kind = "tree" if path.is_dir() else "blob"
    return f"{config.repo_url}/{kind}/main/{path.relative_to(docs.parent).as_posix()}"
