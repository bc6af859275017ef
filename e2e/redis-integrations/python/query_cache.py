"""django-cacheops with its default settings. It patches Django's ORM, so it runs in its own process."""
import os
import unittest

import django
from django.conf import settings
from django.db import connection, models
from django.test.utils import CaptureQueriesContext

settings.configure(
    INSTALLED_APPS=["cacheops", "__main__"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    CACHEOPS_REDIS=os.environ["REDIS_URL"] + "/13",
    CACHEOPS={"*.*": {"ops": "all", "timeout": 600}},
)
django.setup()

import cacheops  # Reads the settings on import.


class Product(models.Model):
    shelf = models.IntegerField()
    price = models.IntegerField()


with connection.schema_editor() as editor:
    editor.create_model(Product)


class Cacheops(unittest.TestCase):
    def setUp(self) -> None:
        Product(id=1, shelf=1, price=10).save()
        cacheops.invalidate_all()

    def expect(self, queries: int, price: int, sql: int) -> None:
        """Runs distinct queries that depend on the same shelf, and checks their results and the number of SQL statements."""
        with CaptureQueriesContext(connection) as statements:
            prices = [Product.objects.get(shelf=1, price__gt=-i).price for i in range(queries)]
        self.assertEqual((prices, len(statements)), ([price] * queries, sql))

    def test_save(self) -> None:
        for queries, old, new in [(1, 10, 20), (300, 20, 30)]:
            self.expect(queries, old, sql=queries)
            self.expect(queries, old, sql=0)
            Product(id=1, shelf=1, price=new).save()
            self.expect(queries, new, sql=queries)
            cacheops.invalidate_all()

    def test_invalidate_model(self) -> None:
        self.expect(300, 10, sql=300)
        Product.objects.update(price=20)  # A bulk update does not invalidate.
        self.expect(300, 10, sql=0)
        cacheops.invalidate_model(Product)
        self.expect(300, 20, sql=300)


unittest.main()
