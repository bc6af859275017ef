"""Django's cache and sessions, Flask-Session, Flask-Limiter, fastapi-cache2 and the lock of redis-py."""
import os
import unittest
import uuid

import django
import flask
import flask_limiter
import flask_session
import redis
import redis.asyncio
import redis.backoff
import redis.retry
from django.conf import settings
from fastapi_cache import FastAPICache
from fastapi_cache.backends.redis import RedisBackend
from fastapi_cache.decorator import cache as cached

URL = os.environ["REDIS_URL"]

settings.configure(
    SECRET_KEY="check",
    CACHES={"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": URL + "/1"}},
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
)
django.setup()


class Integrations(unittest.TestCase):
    def test_django_cache(self) -> None:
        from django.core.cache import cache

        cache.clear()
        self.assertEqual([cache.add("a", 1, 60), cache.add("a", 2), cache.incr("a", 4)], [True, False, 5])
        self.assertTrue(cache.touch("a", None))
        many = {f"many{i}": {"n": i} for i in range(300)}
        cache.set_many(many, 60)
        self.assertEqual(cache.get_many(list(many)), many)
        cache.delete_many(list(many))
        self.assertEqual(cache.get_many(["a", "many7"]), {"a": 5})
        cache.clear()
        self.assertFalse(cache.has_key("a"))

    def test_django_sessions(self) -> None:
        from django.contrib.sessions.backends.cache import SessionStore

        session = SessionStore()
        session["user"] = "ada"
        session.create()
        old_key = session.session_key
        session.cycle_key()
        self.assertEqual(SessionStore(session.session_key)["user"], "ada")
        self.assertFalse(session.exists(old_key))

    def test_flask_session(self) -> None:
        app = flask.Flask(__name__)
        app.config.update(SESSION_TYPE="redis", SESSION_REDIS=redis.from_url(URL + "/2"))
        flask_session.Session(app)

        @app.get("/")
        def visit() -> str:
            flask.session["visits"] = flask.session.get("visits", 0) + 1
            return str(flask.session["visits"])

        client = app.test_client()
        self.assertEqual([client.get("/").text for _ in range(3)], ["1", "2", "3"])

    def test_flask_limiter(self) -> None:
        for strategy in ["fixed-window", "sliding-window-counter"]:
            app = flask.Flask(__name__)
            user = uuid.uuid4().hex
            limiter = flask_limiter.Limiter(lambda: user, app=app, storage_uri=URL + "/2", strategy=strategy, default_limits=["2/day"])
            app.add_url_rule("/", "index", lambda: "ok")
            self.assertEqual([app.test_client().get("/").status_code for _ in range(3)], [200, 200, 429])
            limiter.reset()
            self.assertEqual(app.test_client().get("/").status_code, 200)

    def test_lock(self) -> None:
        for protocol in [2, 3]:
            client = redis.from_url(URL + "/2", protocol=protocol)
            with client.lock("job", timeout=30) as lock:
                self.assertFalse(client.lock("job").acquire(blocking=False))
                self.assertTrue(lock.extend(30))
                self.assertGreater(client.ttl("job"), 45)
            self.assertEqual(client.exists("job"), 0)

    def test_lost_reply(self) -> None:
        def lossy(retries: int) -> redis.Redis:
            retry = redis.retry.Retry(redis.backoff.NoBackoff(), retries)
            return redis.from_url(os.environ["REDIS_LOSSY_URL"], socket_timeout=6, retry=retry)

        self.assertEqual(lossy(1).incrby(uuid.uuid4().hex, 1_000_000), 2_000_000)
        key = uuid.uuid4().hex
        self.assertRaises(redis.ConnectionError, lossy(0).incrby, key, 1_000_000)
        self.assertEqual(redis.from_url(URL).get(key), b"1000000")


class FastApi(unittest.IsolatedAsyncioTestCase):
    async def test_cache(self) -> None:
        client = redis.asyncio.from_url(URL + "/11")
        self.addAsyncCleanup(client.aclose)
        prefix = uuid.uuid4().hex
        FastAPICache.init(RedisBackend(client), prefix=prefix)
        calls: list[int] = []

        async def square(n: int) -> int:
            calls.append(n)
            return n * n

        async def misses(namespace: str, keys: int) -> int:
            calls.clear()
            function = cached(expire=600, namespace=namespace)(square)
            self.assertEqual([await function(n) for n in range(keys)], [n * n for n in range(keys)])
            return len(calls)

        self.assertEqual(await misses("kept", 3), 3)
        for keys in [5, 300]:
            self.assertEqual([await misses("cleared", keys), await misses("cleared", keys)], [keys, 0])
            await FastAPICache.clear(namespace="cleared")
            self.assertEqual(await client.keys(f"{prefix}:cleared:*"), [])
            self.assertEqual([await misses("kept", 3), await misses("cleared", 1)], [0, 1])
            await FastAPICache.clear(namespace="cleared")


unittest.main()
