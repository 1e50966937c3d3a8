#!/usr/bin/env python3
"""Draws paragraphs of the manual at random, for a trial of whether a new reader can restate them.

Usage, in the root of a clone: scripts/draw-paragraphs.py SEED
"""

import random
import re
import sys
from collections.abc import Iterator
from pathlib import Path

SAMPLE = 10  # from the pages about applications, and as many from the others
MIN_WORDS = 25
APPLICATION_PAGE = re.compile(
    r"causes/|application|web-service|serial|several-programs|go-services|outbound|stubs|postgres|mysql|database"
    r"|holdfast-yaml|secrets|orders|failed|unknown|passed|pytest|junit|how-to/node|generated-programs"
)


def paragraphs(page: Path) -> Iterator[str]:
    """Yields the prose of a page with its position, without code, tables and headings."""
    text = page.read_text()
    prose = re.sub(r"```.*?```", lambda code: "\n" * code[0].count("\n"), text, flags=re.DOTALL)
    for block in re.finditer(r"(?:^.+\n)+", prose, flags=re.MULTILINE):
        if block[0][0] not in "|#<" and len(block[0].split()) >= MIN_WORDS:
            line = prose.count("\n", 0, block.start()) + 1
            yield f"{page}:{line}\n{block[0]}"


def main(seed: str) -> None:
    generator = random.Random(seed)
    pages = sorted([Path("README.md"), *Path("docs").rglob("*.md")])
    for about_applications in (True, False):
        chosen = [page for page in pages if bool(APPLICATION_PAGE.search(str(page))) == about_applications]
        population = [paragraph for page in chosen for paragraph in paragraphs(page)]
        print(*generator.sample(population, SAMPLE), sep="\n")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
