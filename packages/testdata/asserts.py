"""Checks whose asserts have no message."""

import asyncio


def once():
    charges = iter([2, 0])
    assert next(charges) <= 1


def short_circuit():
    for row in ({"n": 1}, None):
        assert row and row["n"] == 1


async def awaited():
    left = 2
    assert await asyncio.sleep(0, 1) + left == 2


def long_value():
    rows = ["x"] * 100
    assert not rows


def holds():
    assert (n := len("ab")) > 1 or undefined  # noqa: F821
    assert all(i < n for i in range(2))
