<?php
// Shared by the framework checks. Including this file turns PHP warnings into exceptions.
declare(strict_types=1);

set_error_handler(fn (int $level, string $message) => throw new ErrorException($message), E_ALL & ~E_DEPRECATED);

function expect(mixed $expected, mixed $actual): void
{
    $expected === $actual or throw new RuntimeException('expected ' . json_encode($expected) . ', but got ' . json_encode($actual));
}

function load(string $autoloader, string $package): void
{
    if (!stream_resolve_include_path($autoloader) || !extension_loaded('redis')) {
        fwrite(STDERR, "the Redis integrations need $autoloader and phpredis: run apt-get install $package php-redis\n");
        exit(1);
    }
    require_once $autoloader;
}
