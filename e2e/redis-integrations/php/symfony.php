<?php
// Symfony's tag-aware cache with phpredis.
declare(strict_types=1);

use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;

require __DIR__ . '/expect.php';
load('Symfony/Component/Cache/autoload.php', 'php-symfony-cache');

$redis = RedisTagAwareAdapter::createConnection(getenv('REDIS_URL') . '/11');
$cache = new RedisTagAwareAdapter($redis, 'symfony');
$save = fn (string $key, string ...$tags): bool => $cache->save($cache->getItem($key)->set("value of $key")->tag($tags));
// The adapter treats an error as a cache miss, so count the keys on the server.
$stored = fn (string $pattern): int => count($redis->keys("symfony:$pattern"));

expect([true, true], [$cache->clear(), $save('untagged')]);
foreach (['few' => 40, 'many' => 500] as $tag => $count) {
    foreach (range(1, $count) as $i) {
        expect(true, $save("$tag$i", $tag));
    }
}
expect([40, 500, 'value of many7'], [$stored('few*'), $stored('many*'), $cache->getItem('many7')->get()]);
expect([true, 0, 500], [$cache->invalidateTags(['few']), $stored('few*'), $stored('many*')]);
expect([true, 0, false], [$cache->invalidateTags(['many']), $stored('many*'), $cache->getItem('many7')->isHit()]);
expect([1, 'value of untagged'], [$stored('*'), $cache->getItem('untagged')->get()]);

// Deleting a tag's last entry also deletes the tag's set.
expect([true, 3], [$save('single', 'tag'), $stored('*')]);
expect([true, false, 1], [$cache->deleteItem('single'), $cache->hasItem('single'), $stored('*')]);
expect([true, true, 0], [$save('single', 'tag'), $cache->clear(), $stored('*')]);
echo "ok\n";
