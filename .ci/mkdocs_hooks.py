# SPDX-License-Identifier: Apache-2.0
"""Lets MkDocs build the manual from pages that are written for GitHub.

The site has the layout of the repository, so relative links need no change. It contains the pages in docs/ and every file
that they link to, directly or through another page. The navigation is read from docs/README.md.
"""
import posixpath
import re
import textwrap
from pathlib import Path

from markdown.extensions import toc
from mkdocs.structure.files import File, Files, InclusionLevel

ROOT = Path(__file__).resolve().parent.parent
INDEX = "docs/README.md"
UNBROKEN_NAMES = ".md-typeset td:first-child code { word-break: normal }"
IMAGES = (".png", ".svg")
RELATIVE_LINK = re.compile(r"]\((?![a-z]+:|/)([^)#\s]+)")
INDEX_ENTRY = re.compile(r"\[([^]]+)]\(([^)#:]+)\)")
CODE_BLOCK = re.compile(r"(^```.*?^```$)", re.MULTILINE | re.DOTALL)
CODE = re.compile(r"`[^`]+`")
LIST_ITEM = re.compile(r"^(?P<first>(?P<marker>- |\d+\. ).*\n)(?P<rest>(\n* {2,}.*\n)+)", re.MULTILINE)
TABLE_ROW = re.compile(r"^\|.*", re.MULTILINE)


def on_config(config):
    # Headings get the anchors that GitHub gives them.
    config.mdx_configs["toc"]["slugify"] = lambda text, _: re.sub(r"[^\w\- ]", "", text.lower()).replace(" ", "-")
    toc.unique = unique_anchor
    config.nav = navigation()


def unique_anchor(anchor, used):
    candidate, repeats = anchor, 0
    while candidate in used:
        repeats += 1
        candidate = f"{anchor}-{repeats}"
    used.add(candidate)
    return candidate


def navigation():
    """Returns a section for each heading of the index, with the links of its list and a subsection for each table row."""
    sections = [{"Home": "README.md"}, {"Contents": INDEX}]
    for section in read(INDEX).split("\n## ")[1:]:
        title, *lines = section.splitlines()
        entries = []
        for line in lines:
            links = [entry for text, link in INDEX_ENTRY.findall(line) for entry in nav_entries(text, resolve(INDEX, link))]
            if line.startswith("- "):
                entries += links
            elif line.startswith("|") and links:
                entries.append({line.split("|")[1].strip(): links})
        sections.append({title: entries})
    return sections


def nav_entries(text, path):
    if (ROOT / path).is_dir():
        return [{text: f"{path}/README.md"}, *(f"{path}/{page.name}" for page in sorted((ROOT / path).glob("[0-9]*.md")))]
    return [{text: path}]


def on_files(files, config):
    site = Files([file for file in files if file.src_dir != config.docs_dir])
    site.append(File.generated(config, "tables.css", content=UNBROKEN_NAMES))
    pages = [page.relative_to(ROOT) for page in Path(config.docs_dir).rglob("*.md")]
    pending = ["README.md", *(page.as_posix() for page in pages if not {"node_modules", "target"} & set(page.parts))]
    while pending:
        path = pending.pop()
        if (ROOT / path).is_dir():
            path += "/README.md"
            file = repository_file(path, config) if (ROOT / path).exists() else directory_listing(path, config)
        elif (ROOT / path).is_file() and not path.startswith("../"):
            file = repository_file(path, config)
        else:
            continue  # MkDocs reports the broken link.
        if path not in site.src_uris:
            site.append(file)
            if file.is_documentation_page():
                pending += [resolve(path, link) for link in RELATIVE_LINK.findall(file.content_string)]
                if not path.startswith("docs/"):
                    file.inclusion = InclusionLevel.NOT_IN_NAV
    return site


def repository_file(path, config):
    file = File(path, str(ROOT), config.site_dir, config.use_directory_urls)
    if not path.endswith((".md", *IMAGES)):
        file.dest_uri += ".txt"  # Browsers then show a source file instead of downloading it.
    return file


def directory_listing(path, config):
    """Returns a page in place of the list of files that GitHub shows for a directory."""
    directory = (ROOT / path).parent
    lines = [f"# {directory.name.capitalize()}\n"]
    for entry in sorted(directory.iterdir()):
        if entry.name not in ("node_modules", "target"):
            title = read(entry).partition("\n")[0].removeprefix("# ") if entry.suffix == ".md" else entry.name
            lines.append(f"- [{title}]({entry.name})")
    return File.generated(config, path, content="\n".join(lines), inclusion=InclusionLevel.NOT_IN_NAV)


def on_page_markdown(markdown, page, **_):
    def to_listing(link):
        is_directory = (ROOT / resolve(page.file.src_uri, link[1])).is_dir()
        return f"]({link[1].rstrip('/')}/README.md" if is_directory else link[0]

    return "".join(
        part if part.startswith("```") else from_github_markdown(RELATIVE_LINK.sub(to_listing, part))
        for part in CODE_BLOCK.split(markdown)
    )


def from_github_markdown(text):
    """Python-Markdown needs four spaces for the contents of a list item, and keeps the backslash of a pipe in code."""

    def indent(item):
        contents = textwrap.indent(item["rest"], " " * (4 - len(item["marker"])))
        return item["first"] + contents + ("\n" if "```" in contents else "")

    return TABLE_ROW.sub(lambda row: CODE.sub(lambda code: code[0].replace("\\|", "|"), row[0]), LIST_ITEM.sub(indent, text))


def resolve(page, link):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")
