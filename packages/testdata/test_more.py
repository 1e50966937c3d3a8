import uuid

import redis.asyncio


class Orders:
    def __init__(self, name, ttl, nodes):
        # With a timeout, the client sends from a task of its own.
        self.redis, self.name, self.ms = redis.asyncio.from_url(nodes[0].url, socket_timeout=60), name, int(ttl * 1000)

    async def acquire(self, timeout):
        token = uuid.uuid4().hex
        return await self.redis.set(self.name, token, nx=True, px=self.ms) and token

    async def release(self, token):
        return await self.redis.delete(self.name)


class Misspelled(Orders):
    async def release(self, token):
        return await self.redis.delet(self.name)


def test_async(holdfast):
    holdfast.check_lock(Orders, scenarios=["slow-work"], baseline="known.json")


def refusal(call, *args, **options):
    try:
        call(*args, **options)
    except (AssertionError, TypeError) as error:
        return str(error)
    raise AssertionError("it passed")


def test_refused_local_class(holdfast):
    class Local(Orders):
        pass

    assert "top level of a module" in refusal(holdfast.check_lock, Local)


def test_refused_lambda(holdfast):
    assert "top level of a module" in refusal(holdfast.check_app, lambda: None)


def test_refused_scenario(holdfast):
    assert "slow-work" in refusal(holdfast.check_lock, Orders, scenarios=["slow-wrok"])


def test_refused_declaration(holdfast):
    assert "declare quorum in orders.yaml" in refusal(holdfast.check_lock, "orders.yaml", quorum=True)


def test_refused_topology(holdfast):
    assert "ring" in refusal(holdfast.check_lock, Orders, topology="ring")
    assert "ring" in refusal(holdfast.check_app, "true", once="sold", topology="ring")


def test_refused_adapter_bug(holdfast):
    text = refusal(holdfast.check_lock, Misspelled, scenarios=["calm"])
    assert "delet" in text and "BUG" not in text


def test_refused_import(holdfast, tmp_path):
    (tmp_path / "bad.yaml").write_text("command: [python3, -S, -c, import nosuchmodule]")
    text = refusal(holdfast.check_lock, tmp_path / "bad.yaml")
    assert "nosuchmodule" in text and "1 run)" in text.splitlines()[0]


def test_refused_spent_budget(holdfast):
    assert refusal(holdfast.check_lock, Orders, budget=1e-6).startswith("UNKNOWN")
