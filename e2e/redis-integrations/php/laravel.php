<?php
// Laravel's cache, locks and sessions with phpredis.
declare(strict_types=1);

require __DIR__ . '/expect.php';
load('Illuminate/autoload.php', 'php-laravel-framework');

$app = new Illuminate\Container\Container();
$app['config'] = new Illuminate\Config\Repository([
    'cache' => ['default' => 'redis', 'prefix' => 'laravel', 'stores' => ['redis' => ['driver' => 'redis']]],
    'session' => ['driver' => 'redis', 'cookie' => 'session', 'lifetime' => 120],
]);
$app['redis'] = new Illuminate\Redis\RedisManager($app, 'phpredis', ['default' => ['url' => getenv('REDIS_URL') . '/10']]);
$app['cache'] = new Illuminate\Cache\CacheManager($app);
$cache = $app['cache']->store();
$ttl = fn (string $key): int => $app['redis']->ttl("laravel:$key");

expect(true, $cache->flush());
expect([true, ['n' => 1]], [$cache->put('a', ['n' => 1], 60), $cache->get('a')]);
expect([true, 'long'], [$cache->put('decade', 'long', new DateInterval('P10Y')), $cache->get('decade')]);
expect(true, $ttl('decade') > 3651 * 86400);
expect([true, 'kept', -1], [$cache->forever('forever', 'kept'), $cache->get('forever'), $ttl('forever')]);
expect([true, false, 5, '5'], [$cache->add('count', 1, 60), $cache->add('count', 2, 60), $cache->increment('count', 4), $cache->get('count')]);

$keys = array_map(fn (int $i): string => "many$i", range(1, 300));
$many = array_combine($keys, $keys);
expect([true, $many], [$cache->putMany($many, 60), $cache->many($keys)]);

$people = $cache->tags(['people', 'authors']);
$people->put('ada', 'expiring', 60);
$people->forever('bob', 'permanent');
$cache->tags('places')->put('rome', 'other', 60);
$tagged = fn (): array => [$people->get('ada'), $people->get('bob'), $cache->tags('places')->get('rome')];
expect(['expiring', 'permanent', 'other'], $tagged());
// A flush also changes the tag's ID, which hides entries even if their deletion fails.
$stored = fn (): int => count($app['redis']->keys('laravel:*:ada')) + count($app['redis']->keys('laravel:*:bob'));
expect(2, $stored());
$cache->tags('authors')->flush();
expect([[null, null, 'other'], 0], [$tagged(), $stored()]);

[$lock, $rival] = [$cache->lock('job', 30), $cache->lock('job', 30)];
expect([true, false, false, false], [$lock->get(), $rival->get(), $rival->release(), $rival->get()]);
expect([true, true, true], [$lock->release(), $rival->get(), $rival->release()]);

function session_of(Illuminate\Container\Container $app, ?string $id): Illuminate\Session\Store
{
    $session = (new Illuminate\Session\SessionManager($app))->driver();
    $session->setId($id);
    $session->start();
    return $session;
}

$user = fn (string $id): ?string => session_of($app, $id)->get('user');
$session = session_of($app, null);
$session->put('user', 'ada');
$session->save();
expect('ada', $user($oldId = $session->getId()));
$session->regenerate(true);
$session->save();
expect([null, 'ada'], [$user($oldId), $user($id = $session->getId())]);
$session->invalidate();
expect(null, $user($id));

expect([true, null], [$cache->flush(), $cache->get('forever')]);
expect(array_fill_keys($keys, null), $cache->many($keys));
echo "ok\n";
