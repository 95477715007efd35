# SPDX-License-Identifier: Apache-2.0
"""MkDocs hooks that let the site use the pages as they are written for GitHub, and work offline."""

import logging
import os
import re
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

log = logging.getLogger("mkdocs.hooks")

HEADING = re.compile(r"(##|###) (.+)")
ENTRY = re.compile(r"- \[(.+?)\]\((.+?)\)")
# A link inside a code block or a code span matches as code, and stays as it is.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]*`|\]\((?P<path>\.\./[^)#\s]*)(?P<anchor>#[^)\s]*)?\)",
    re.MULTILINE | re.DOTALL,
)
MERMAID = "assets/mermaid/mermaid.min.js"
# The theme asks GitHub's API for stars and releases if a link has this attribute.
REPOSITORY_FACTS = ' data-md-component="source"'
EXTERNAL_LOAD = re.compile(
    r'<(?:script|img|iframe|link(?![^>]*rel="canonical"))\b[^>]*\b(?:src|href)="((?:https?:)?//[^"]*)'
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


def on_files(files: Any, config: Any) -> None:
    """Add the copy of Mermaid that hack/site.sh has fetched, with its license."""
    package = Path(os.environ["SITE_MERMAID"])
    for target, source in {MERMAID: "dist/mermaid.min.js", "assets/mermaid/LICENSE.txt": "LICENSE"}.items():
        files.append(File.generated(config, target, abs_src_path=str(package / source)))


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    """Point the links that leave the docs folder to the repository."""
    folder = Path(page.file.abs_src_path).parent

    def rewrite(match: re.Match[str]) -> str:
        url = match["path"] and repository_url(config, folder / match["path"])
        return f"]({url}{match['anchor'] or ''})" if url else match[0]

    return CODE_OR_LINK.sub(rewrite, markdown)


def on_post_page(html: str, page: Any, **_: Any) -> str:
    """Make a page load nothing from another site. The theme fetches Mermaid only if the page lacks it."""
    if '<pre class="mermaid">' in html:
        script = f'<script defer src="{get_relative_url(MERMAID, page.url)}"></script>'
        html = html.replace("</head>", script + "</head>", 1)
    for url in EXTERNAL_LOAD.findall(html):
        log.warning("%s loads %s from another site.", page.file.src_uri, url)
    return html.replace(REPOSITORY_FACTS, "")


def on_post_template(html: str, **_: Any) -> str:
    """Keep the page for unknown addresses offline too."""
    return html.replace(REPOSITORY_FACTS, "")


def repository_url(config: Any, path: Path) -> str | None:
    """Return the URL of a path in the repository, or None if the site has it."""
    docs, path = Path(config.docs_dir).resolve(), path.resolve()
    if path.is_relative_to(docs):
        return None
    if not path.exists():
        log.warning("A link names %s, which does not exist.", path)
    kind = "tree" if path.is_dir() else "blob"
    return f"{config.repo_url}/{kind}/main/{path.relative_to(docs.parent).as_posix()}"
